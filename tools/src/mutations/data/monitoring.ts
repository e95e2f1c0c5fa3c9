import type { DataInvariant } from '../mutation.js';

const source = (name: string): string => `packages/operator/src/${name}.ts`;
const judge = source('commands/repair/judge-automatic-repair');
const repair = source('commands/repair/automatic-repair');
const repairTest = source('commands/repair/automatic-repair.test');
const checkTest = source('commands/status/check.test');

/** Invariants of the commands that timers run, and of the access of monitoring and proxies. */
export const monitoringInvariants: readonly DataInvariant[] = [
  {
    id: 'honest-check',
    rules: [
      {
        rule: 'an unread part outranks a warning',
        file: source('commands/status/judge-status'),
        find: "['critical', 'unknown', 'warning']",
        put: "['critical', 'warning', 'unknown']",
        test: [checkTest, 'the verdict on'],
      },
      {
        rule: 'a run excuses only one member',
        file: source('commands/status/judge-status'),
        find: '!isLive || out.length !== 1',
        put: '!isLive',
        test: [checkTest, 'out in a run that is'],
      },
    ],
    callSites: [
      {
        rule: 'the members are judged',
        file: source('commands/status/run'),
        find: 'findings: [...findings, ...ec2.findings],',
        put: 'findings: ec2.findings,',
        test: [checkTest, 'a node that is'],
      },
    ],
  },
  {
    id: 'automatic-repair',
    rules: [
      {
        rule: 'a stopped instance is not gone',
        file: judge,
        find: 'isRetired === true',
        put: 'true',
        test: [repairTest, 'that a person has stopped'],
      },
      {
        rule: 'an unlisted instance is not gone',
        file: judge,
        find: 'own.length > 0 && ',
        put: '',
        test: [repairTest, 'that EC2 does not list'],
      },
      {
        rule: "the volume's instance must be listed",
        file: judge,
        find: 'areAllGone && isHolderListed',
        put: 'areAllGone',
        test: [repairTest, 'a terminated predecessor'],
      },
      {
        rule: 'only one member may be out',
        file: judge,
        find: 'out.length > 1',
        put: 'false',
        test: [repairTest, 'while another member is not healthy'],
      },
      {
        rule: 'no data is rebuilt',
        file: judge,
        find: '[...lost, ...damaged].includes(node.name)',
        put: 'false',
        test: [repairTest, 'no data is rebuilt'],
      },
      {
        rule: 'repairs are six hours apart',
        file: judge,
        find: "lastRun?.intent === 'heal'",
        put: 'false',
        test: [repairTest, 'waits for six hours'],
      },
    ],
    callSites: [
      {
        rule: 'the conditions are checked under the lease',
        file: repair,
        find: 'last, recheck });',
        put: 'last });',
        test: [repairTest, 'checked again under the lease'],
      },
    ],
  },
  {
    id: 'monitoring-login',
    rules: [
      {
        rule: 'a service without such a login refuses the option',
        file: source('commands/access/run'),
        find: 'wanted.monitoring === true && given.takesMonitoring !== true',
        put: 'false',
        test: [source('commands/access/run.test'), 'issues no other login in its place'],
      },
      {
        rule: 'a restore does not turn it into the owner of a database',
        file: 'packages/member-probe/src/client/database-grant.ts',
        find: '(lostGrant === monitoringGrant ? lostGrant : name)',
        put: 'name',
        test: ['packages/member-probe/src/client/database-grant.test.ts', 'stays one without the option'],
      },
    ],
    callSites: [
      {
        rule: "Consul's has no files for an agent",
        file: 'packages/consul-probe/src/service/issue-access.ts',
        find: 'application.policy !== monitoringPolicy',
        put: 'true',
        test: ['packages/consul-probe/src/service/consul-access.test.ts', 'monitoring gets a token'],
      },
    ],
  },
  {
    id: 'certificate-names',
    rules: [
      {
        rule: 'the copies of a rotation get the names',
        file: 'packages/member-probe/src/certificates/certificate-names.ts',
        find: 'nameWithCopies(`server-${node.name}`)',
        put: '[`server-${node.name}`]',
        test: [
          'packages/member-probe/src/certificates/certificate-names.test.ts',
          'during a rotation survives',
        ],
      },
    ],
    callSites: [
      {
        rule: 'the certificates are stored before Terraform runs',
        file: source('provisioned/rollout/apply-stack'),
        find: 'for (const [name, text] of certificates) await secretsOf(session).nodes.replace(name, text);',
        put: '',
        test: [source('provisioned/rollout/apply-stack.test'), 'stored before Terraform creates'],
      },
    ],
  },
];
