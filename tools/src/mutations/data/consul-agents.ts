import type { DataInvariant } from '../mutation.js';

const service = 'packages/consul-probe/src/service';
const backup = 'packages/operator/src/backup';

/** The invariant that Consul's client agents survive restores and rotations. */
export const consulAgentInvariants: readonly DataInvariant[] = [
  {
    id: 'consul-agents',
    rules: [
      {
        rule: "another cluster's CA is not used",
        file: `${service}/choose-mesh-ca.ts`,
        find: 'if (!isOwnBackup)',
        put: 'if (false)',
        test: [`${service}/choose-mesh-ca.test.ts`, 'a new CA is announced'],
      },
      {
        rule: 'a retired CA is not used',
        file: `${service}/choose-mesh-ca.ts`,
        find: 'toMeshRecord(backup).root !== recorded.root',
        put: 'false',
        test: [`${service}/choose-mesh-ca.test.ts`, 'a new CA is announced'],
      },
      {
        rule: 'a CA without constraints is not used',
        file: `${service}/choose-mesh-ca.ts`,
        find: 'isConstrained(backup, environment) ?',
        put: 'true ?',
        test: [`${service}/choose-mesh-ca.test.ts`, 'a new CA is announced'],
      },
      {
        rule: 'emptied servers show no CA of the cluster',
        file: `${service}/choose-mesh-ca.ts`,
        find: 'trustDomain === recorded.trustDomain',
        put: 'true',
        test: [`${service}/choose-mesh-ca.test.ts`, 'the CA is kept if'],
      },
      {
        rule: "a lone server's CA must be current",
        file: `${service}/choose-mesh-ca.ts`,
        find: 'one }).root === recorded.root',
        put: "one }).root !== ''",
        test: [`${service}/choose-mesh-ca.test.ts`, 'the CA is kept if'],
      },
      {
        rule: 'another provider is not rotated',
        file: `${service}/mesh-ca.ts`,
        find: 'if (provider === builtIn)',
        put: 'if (true)',
        test: [`${service}/mesh-ca.test.ts`, 'another provider'],
      },
      {
        rule: 'a running agent is not removed',
        file: `${service}/away-agents.ts`,
        find: 'needed.length > 0',
        put: 'false',
        test: [`${service}/gossip-rotation.test.ts`, 'only dead agents'],
      },
      {
        rule: 'files of a rotation revoke no token',
        file: `${service}/issue-access.ts`,
        find: 'reuses: keyring !== null',
        put: 'reuses: false',
        test: [`${service}/gossip-rotation.test.ts`, 'revoke no token'],
      },
      {
        rule: 'the loss of the CA needs a confirmation',
        file: `${backup}/online-data.ts`,
        find: 'this.#job.hasWarned !== true',
        put: 'false',
        test: [`${backup}/online-data.test.ts`, 'only after the confirmation'],
      },
      {
        rule: 'a session whose end deletes keys is kept',
        file: `${service}/restored-sessions.ts`,
        find: 'sessions.filter(({ deletesKeys }) => !deletesKeys)',
        put: 'sessions.filter((one) => !isIdle(one))',
        test: [`${service}/restored-sessions.test.ts`, 'deletes no key'],
      },
    ],
    callSites: [
      {
        rule: 'a rotation waits for applications',
        file: `${service}/gossip-rotation.ts`,
        find: 'await requireReadyApplications(members, context);',
        put: ';',
        test: [`${service}/gossip-rotation.test.ts`, 'until applications are ready'],
      },
      {
        rule: 'a resumed stage waits for failed agents',
        file: `${service}/gossip-rotation.ts`,
        find: 'refuseFailedAgents(await listMembers(context), context);',
        put: '',
        test: [`${service}/gossip-rotation.test.ts`, 'a failed agent stops'],
      },
      {
        rule: 'a restore reads the CA before it empties the members',
        file: `${backup}/restore-run.ts`,
        find: 'await members.keepState();',
        put: ';',
        test: [`${backup}/online-data.test.ts`, 'damaged members'],
      },
      {
        rule: 'a restore releases the locks',
        file: `${backup}/restore-stages.ts`,
        find: 'await this.#releaseLocks();',
        put: '',
        test: [`${backup}/online-data.test.ts`, 'locks are released first'],
      },
      {
        rule: 'emptied members block other changes',
        file: `${backup}/restore-run.ts`,
        find: "reset === true ? ['load', 'start']",
        put: "reset === true ? ['load']",
        test: [`${backup}/online-data.test.ts`, 'block other changes'],
      },
    ],
  },
];
