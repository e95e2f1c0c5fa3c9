import type { DataInvariant } from '../mutation.js';
import { aws, operator } from './files.js';

/** Invariants that limit what Moult deletes or terminates. */
export const removalInvariants: readonly DataInvariant[] = [
  {
    id: 'sweep',
    rules: [
      {
        rule: 'the expiry time must have passed',
        file: operator.sweep,
        find: 'last < now.getTime()',
        put: 'true',
        test: [operator.sweepTest, 'deletes the volumes of expired environments only'],
      },
      {
        rule: 'the latest expiry time counts',
        file: operator.sweep,
        find: 'Math.max(...ends)',
        put: 'Math.min(...ends)',
        test: [operator.sweepTest, 'an environment stays when'],
      },
      {
        rule: 'a resource without an expiry time keeps its environment',
        file: operator.sweep,
        find: "Date.parse(expires ?? '')",
        put: "Date.parse(expires ?? '1970-01-01')",
        test: [operator.sweepTest, 'an environment stays when'],
      },
    ],
    callSites: [
      {
        rule: 'sweep removes only expired environments',
        file: operator.sweep,
        find: 'expiredEnvironments(resources, now)',
        put: 'resources',
        test: [operator.sweepTest, 'deletes the volumes of expired environments only'],
      },
      {
        rule: 'the command passes the current time',
        file: operator.sweep,
        find: 'now: session.now(),',
        put: "now: new Date('9999-01-01'),",
        test: [operator.expiryTest, 'a dry run of the sweep command'],
      },
      {
        rule: 'the command passes --dry-run to the sweep',
        file: operator.sweep,
        find: 'dryRun, signal:',
        put: 'dryRun: false, signal:',
        test: [operator.expiryTest, 'a dry run of the sweep command'],
      },
      {
        rule: 'the command passes --dry-run to snapshot pruning',
        file: operator.sweep,
        find: 'pruneSnapshots(session, { dryRun })',
        put: 'pruneSnapshots(session, { dryRun: false })',
        test: [operator.expiryTest, 'a dry run of the sweep command'],
      },
      {
        rule: 'a dry run removes no environment',
        file: operator.sweep,
        find: 'if (!dryRun) await removeEnvironment(',
        put: 'await removeEnvironment(',
        test: [operator.sweepTest, 'a dry run of a sweep'],
      },
    ],
  },
  {
    id: 'run-snapshots',
    rules: [
      {
        rule: 'snapshots of an unfinished run are kept',
        file: operator.prunableSnapshots,
        find: '&& !plansUnderWay.has(plan)',
        put: '',
        test: [operator.keptSnapshotsTest, 'snapshots of an unfinished run are kept, however old'],
      },
      {
        rule: 'snapshots are kept until they expire',
        file: operator.prunableSnapshots,
        find: '&& keepUntil < now',
        put: '',
        test: [operator.keptSnapshotsTest, 'only snapshots with an expiry time in the past are removed'],
      },
      {
        rule: 'snapshots without an expiry time are kept',
        file: operator.prunableSnapshots,
        find: 'keepUntil !== null &&',
        put: '',
        test: [operator.keptSnapshotsTest, 'only snapshots with an expiry time in the past are removed'],
      },
      {
        rule: 'an adopted node’s rollback snapshot is kept',
        file: operator.oldSnapshots,
        find: 'snapshot === id',
        put: 'false',
        test: [operator.oldSnapshotsTest, 'a snapshot that a rollback needs is kept after it expires'],
      },
    ],
    callSites: [
      {
        rule: 'pruneSnapshots passes the unfinished plans',
        file: operator.sweep,
        find: 'new Set(plans.flat())',
        put: 'new Set()',
        test: [operator.keptSnapshotsTest, 'pruning keeps the expired snapshots'],
      },
      {
        rule: 'pruneSnapshots reads the journal of each snapshot’s environment',
        file: operator.sweep,
        find: '{ ...session.config, environment }',
        put: 'session.config',
        test: [operator.keptSnapshotsTest, 'pruning keeps the expired snapshots'],
      },
      {
        rule: 'a dry run deletes no snapshot',
        file: operator.sweep,
        find: 'if (!dryRun) await removeResource(',
        put: 'await removeResource(',
        test: [operator.keptSnapshotsTest, 'a dry run of pruning'],
      },
      {
        rule: 'pruneAdopted skips rollback snapshots',
        file: operator.oldSnapshots,
        find: 'withoutRollbackSnapshots(old, roots)',
        put: 'old',
        test: [operator.adoptedSafetyTest, 'pruning deletes only'],
      },
      {
        rule: 'pruneAdopted checks the expiry time',
        file: operator.oldSnapshots,
        find: 'const old = prunableSnapshots(',
        put: 'const old = ((all) => all)(',
        test: [operator.adoptedSafetyTest, 'pruning deletes only'],
      },
    ],
  },
  {
    id: 'iam-conditions',
    rules: [
      {
        rule: 'the condition names the environment',
        file: aws.policy,
        find: '[`${key}/${tagKeys.environment}`]: environment,',
        put: '',
        test: [aws.policyTest, 'only the cluster’s own'],
      },
      {
        rule: 'the condition names the cluster',
        file: aws.policy,
        find: '[`${key}/${tagKeys.cluster}`]: cluster',
        put: '',
        test: [aws.policyTest, 'only the cluster’s own'],
      },
      {
        rule: 'statements keep their conditions',
        file: aws.policy,
        find: 'Condition === undefined ? {} : { Condition }',
        put: '{}',
        test: [aws.policyTest, 'only the cluster’s own'],
      },
    ],
    callSites: [
      {
        rule: 'actions on existing resources require the cluster’s tags',
        file: aws.policy,
        find: 'used, all, owned)',
        put: 'used, all)',
        test: [aws.policyTest, 'only the cluster’s own'],
      },
      {
        rule: 'tags cannot be added to other resources',
        file: aws.policy,
        find: "Null: { 'ec2:CreateAction': 'false' },",
        put: '',
        test: [aws.policyTest, 'tags may be added at creation, but not to'],
      },
    ],
  },
  {
    id: 'client-agents',
    rules: [
      {
        rule: 'an instance with a client agent is recognised',
        file: aws.tags,
        find: 'export function isClientAgent(tags: readonly Tag[] | undefined): boolean {',
        put: 'export function isClientAgent(tags) { return false;',
        test: [aws.clientAgentsTest, 'an instance with a client agent is not a node'],
      },
    ],
    callSites: [
      {
        rule: 'clusterInstances skips client agents',
        file: aws.clusterInstances,
        find: '!isClientAgent(tags)',
        put: 'true',
        test: [aws.clientAgentsTest, 'an instance with a client agent is not a node'],
      },
      {
        rule: 'listResources skips client agents',
        file: aws.resources,
        find: '&& isOwn(Tags)',
        put: '',
        test: [aws.clientAgentsTest, 'an instance with a client agent is not a node'],
      },
      {
        rule: 'the engine does not observe client agents',
        file: aws.cloud,
        find: '|| isClientAgent(tags)',
        put: '',
        test: [aws.clientAgentsTest, 'an instance with a client agent is not a node'],
      },
      {
        rule: 'a client agent counts as a foreign user of the VPC',
        file: aws.foreignResources,
        find: '!isClientAgent(tags)',
        put: 'true',
        test: [aws.clientAgentsTest, 'it keeps its cluster’s VPC in use, and is'],
      },
    ],
  },
];
