import type { Mutation } from '../mutation.js';

const gates = 'decide/gates/root.ts';
const steps = 'decide/steps/root.ts';
const effects = 'decide/steps/replace-root-effect.ts';
const tests = 'proof/root-rules.test.ts';
const stories = 'proof/root-stories.test.ts';
const plans = 'plan/root-volumes.test.ts';

/** The additional safety rules of root volume replacement. */
export const rootRules: readonly Mutation[] = [
  {
    rule: 'the node’s identity must be verifiable',
    file: 'plan/checks.ts',
    find: ' rootsNotReplaceable,',
    put: ' ',
    test: [plans, 'if no member reports its id'],
  },
  {
    rule: 'a node’s image comes from Moult’s record, not from EC2',
    file: 'plan/root-volumes.ts',
    find: 'known.length === 0 ? instance.image : (own?.image ?? null)',
    put: 'instance.image',
    test: [plans, 'comes from the record of its root volume'],
  },
  {
    rule: 'a node is stopped only if the cluster can spare it',
    file: steps,
    find: '...inPlaceGates, rootReplaceable',
    put: 'rootReplaceable',
    test: [tests, 'the usual take-down gates apply'],
  },
  {
    rule: 'the same applies to an unreachable instance',
    file: steps,
    find: '[...inPlaceGates, safeToStop].map((gate) => gate(here)).find',
    put: '[].find',
    test: [tests, 'an unhealthy, unreachable node is skipped only if the cluster can spare it'],
  },
  {
    rule: 'a root volume that holds data is never replaced',
    file: gates,
    find: 'dataOn !== node.volume',
    put: 'false',
    test: [tests, 'its data must not be on the root volume'],
  },
  {
    rule: 'the old root volume is snapshotted first',
    file: steps,
    find: 'dataSnapshotTaken, rootSnapshotTaken].map',
    put: 'dataSnapshotTaken].map',
    test: [tests, 'its own snapshot must exist'],
  },
  {
    rule: 'the idle data volume is snapshotted first',
    file: steps,
    find: 'serviceStopped, dataSnapshotTaken, rootSnapshotTaken].map',
    put: 'serviceStopped, rootSnapshotTaken].map',
    test: [tests, 'a snapshot of the data at rest must exist'],
  },
  {
    rule: 'a failed snapshot is retaken',
    file: 'decide/gates/root-snapshots.ts',
    find: "if (state === 'error') return reopen(on, step, `${id} failed`);",
    put: '',
    test: [tests, 'a snapshot that failed is taken again'],
  },
  {
    rule: 'the service is stopped during the replacement',
    file: steps,
    find: '[serviceStopped, dataSnapshotTaken',
    put: '[dataSnapshotTaken',
    test: [tests, 'the service must be stopped'],
  },
  {
    rule: 'an intended replacement is repeated unchanged',
    file: effects,
    find: 'if (called !== null) return called;',
    put: '',
    test: [stories, 'and the node keeps instance, data volume, address and member'],
  },
  {
    rule: 'the instance must respond from the new root volume',
    file: 'decide/root-site.ts',
    find: '|| guest.root !== root ?',
    put: '?',
    test: [tests, 'a response from the old root volume does not count for the new one'],
  },
  {
    rule: 'a failed replacement is rolled back automatically',
    file: gates,
    find: "if (task.state === 'failed-detached') return reopen(on, 'replace-root',",
    put: "if (task.state === 'failed-detached') return no(on,",
    test: [stories, 'the node is rolled back automatically'],
  },
  {
    rule: 'an unbootable root volume is rolled back automatically',
    file: steps,
    find: "late: (here) => rollbackUnlessServing(here, `the instance is unreachable on root volume ${rootVolume(here) ?? '(none)'}`),",
    put: '',
    test: [stories, 'an unbootable root volume is created again'],
  },
  {
    rule: 'a refused replacement leaves no node down',
    file: 'perform/act.ts',
    find: "step === 'replace-root' &&",
    put: 'false &&',
    test: [stories, 'that the cloud refuses'],
  },
  {
    rule: 'a rollback restores the old root volume, not its image',
    file: effects,
    find: "snapshot === null ? null : { kind: 'snapshot', snapshot }",
    put: "{ kind: 'image', image: here.move.was?.image ?? '' }",
    test: [stories, 'a rollback that also fails halts with the node down'],
  },
  {
    rule: 'a serving member is not rolled back automatically',
    file: gates,
    find: 'if (!memberServes(here))',
    put: 'if (true)',
    test: [stories, 'a member that is serving keeps its new root'],
  },
  {
    rule: 'the service runs on the planned data volume',
    file: steps,
    find: '...healthGates, servesFromItsData, sameMember',
    put: '...healthGates, sameMember',
    test: [tests, 'its service must run on the planned data volume'],
  },
  {
    rule: 'the member keeps its id',
    file: steps,
    find: 'servesFromItsData, sameMember,',
    put: 'servesFromItsData,',
    test: [tests, 'it must be the same member, and not an empty one'],
  },
  {
    rule: 'a member that started empty is not taken for the original',
    file: 'plan/root-volumes.ts',
    find: '&& dataElsewhere(spec, observation, instance) === null',
    put: '',
    test: [plans, 'does not make an empty member count as the original one'],
  },
  {
    rule: 'the old root volume is kept until the node is healthy',
    file: steps,
    find: '[...sameMemberGates, rootSnapshotComplete(',
    put: '[rootSnapshotComplete(',
    test: [tests, 'the cluster must be fully healthy'],
  },
  {
    rule: 'it is also kept until its snapshot is complete',
    file: steps,
    find: "[...sameMemberGates, rootSnapshotComplete('complete-snapshot')]",
    put: '[...sameMemberGates]',
    test: [tests, 'its snapshot must be complete'],
  },
  {
    rule: 'a root volume that is attached elsewhere is not deleted',
    file: gates,
    find: "&& attachment.kind === 'free'",
    put: '',
    test: [tests, 'it must not be attached elsewhere'],
  },
  {
    rule: 'a rolled-back node does not count as upgraded',
    file: gates,
    find: "if (course === 'forth') return holds(on, 'no other root volume is left');",
    put: "return holds(on, 'no other root volume is left');",
    test: [stories, 'that the cloud refuses'],
  },
  {
    rule: 'repeating a step after `prove` keeps the node verified',
    file: 'journal/step-transitions.ts',
    find: "|| names.indexOf(step) > names.indexOf('prove')",
    put: '',
    test: [stories, 'a snapshot of the old root that failed'],
  },
  {
    rule: 'a retried node gets new snapshots and a new task',
    file: 'journal/step-transitions.ts',
    find: '...nextAttempts(subject, fact.step),',
    put: '',
    test: [stories, 'a rolled-back node is retried with new idempotency tokens'],
  },
  {
    rule: 'parsing a plan does not change its hash',
    file: 'model/settings.ts',
    find: '({ ...deadlinesMs, ...given })',
    put: '({ ...laterDeadlinesMs, ...deadlinesMs, ...given })',
    test: ['proof/stored-journals.test.ts', 'plans stored by a published engine are parsed unchanged'],
  },
];
