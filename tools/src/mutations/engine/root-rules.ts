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
    rule: 'root volumes are replaced only where the node stays the same one, and that can be proved',
    file: 'plan/checks.ts',
    find: ' rootsNotReplaceable,',
    put: ' ',
    test: [plans, 'where no member tells its id'],
  },
  {
    rule: 'what a node runs is told by the record of its root volume, not by the image that the cloud shows',
    file: 'plan/root-volumes.ts',
    find: 'known.length === 0 ? instance.image : (own?.image ?? null)',
    put: 'instance.image',
    test: [plans, 'is told by the record of its root volume'],
  },
  {
    rule: 'a node is taken down in place only when the cluster bears it',
    file: steps,
    find: '...borne, rootReplaceable',
    put: 'rootReplaceable',
    test: [tests, 'the cluster must bear it as ever'],
  },
  {
    rule: 'a machine that does not answer is left to the new root only when the cluster bears it',
    file: steps,
    find: 'borne.map((gate) => gate(here)).find',
    put: '[].find',
    test: [tests, 'only where the cluster bears it'],
  },
  {
    rule: 'data on a root volume is never replaced with it',
    file: gates,
    find: 'dataOn !== node.volume',
    put: 'false',
    test: [tests, 'its data must not lie on the root volume'],
  },
  {
    rule: 'the old root is snapshotted before it goes',
    file: steps,
    find: 'dataSnapshotTaken, rootSnapshotTaken].map',
    put: 'dataSnapshotTaken].map',
    test: [tests, 'its own snapshot must exist'],
  },
  {
    rule: 'the data at rest is snapshotted before the root goes',
    file: steps,
    find: 'serviceStopped, dataSnapshotTaken, rootSnapshotTaken].map',
    put: 'serviceStopped, rootSnapshotTaken].map',
    test: [tests, 'a snapshot of the data at rest must exist'],
  },
  {
    rule: 'a snapshot that failed is taken again',
    file: 'decide/gates/root-snapshots.ts',
    find: "if (state === 'error') return reopen(on, step, `${id} failed`);",
    put: '',
    test: [tests, 'a snapshot that failed is taken again'],
  },
  {
    rule: 'nothing writes while the root goes',
    file: steps,
    find: '[serviceStopped, dataSnapshotTaken',
    put: '[dataSnapshotTaken',
    test: [tests, 'the service must stand still'],
  },
  {
    rule: 'a root is replaced by one call, whatever is seen meanwhile',
    file: effects,
    find: 'if (called !== null) return called;',
    put: '',
    test: [stories, 'and the node keeps instance, data volume, address and member'],
  },
  {
    rule: 'attached is not booted: the system on the new root answers itself',
    file: 'decide/root-site.ts',
    find: '|| guest.root !== root ?',
    put: '?',
    test: [tests, 'an answer of the system before'],
  },
  {
    rule: 'after a replacement that failed the node goes back by itself',
    file: gates,
    find: "if (task.state === 'failed-detached') return reopen(on, 'replace-root',",
    put: "if (task.state === 'failed-detached') return no(on,",
    test: [stories, 'after a task that ends'],
  },
  {
    rule: 'a root on which nothing answers is left by itself',
    file: steps,
    find: "late: (here) => backUnlessServing(here, `nothing answers from ${rootVolume(here) ?? 'no root'}`),",
    put: '',
    test: [stories, 'a root from which nothing answers'],
  },
  {
    rule: 'a replacement that the cloud refuses leaves no node out',
    file: 'perform/act.ts',
    find: "step === 'replace-root' &&",
    put: 'false &&',
    test: [stories, 'that the cloud refuses'],
  },
  {
    rule: 'going back uses the snapshot of the old root',
    file: effects,
    find: "snapshot === null ? null : { kind: 'snapshot', snapshot }",
    put: "{ kind: 'image', image: here.move.was?.image ?? '' }",
    test: [stories, 'a way back that fails, too'],
  },
  {
    rule: 'a root from which the member serves is not taken from it by itself',
    file: gates,
    find: 'if (!memberServes(here))',
    put: 'if (true)',
    test: [stories, 'a new root whose member serves already'],
  },
  {
    rule: 'the service runs on the planned data volume',
    file: steps,
    find: '...wholeAgain, servesFromItsData, sameMember',
    put: '...wholeAgain, sameMember',
    test: [tests, 'its service must run on the planned data volume'],
  },
  {
    rule: 'it is the member that it was',
    file: steps,
    find: 'servesFromItsData, sameMember,',
    put: 'servesFromItsData,',
    test: [tests, 'it must be the member that it was'],
  },
  {
    rule: 'a member that came up beside the data is not the one that was',
    file: 'plan/root-volumes.ts',
    find: '&& dataElsewhere(spec, observation, instance) === null',
    put: '',
    test: [plans, 'not one that came up beside its data'],
  },
  {
    rule: 'the old root is kept until the node is proven',
    file: steps,
    find: '[...sameAgain, rootSnapshotComplete(',
    put: '[rootSnapshotComplete(',
    test: [tests, 'the cluster must be whole'],
  },
  {
    rule: 'the old root is kept until its snapshot is complete',
    file: steps,
    find: "[...sameAgain, rootSnapshotComplete('complete-snapshot')]",
    put: '[...sameAgain]',
    test: [tests, 'its snapshot must be complete'],
  },
  {
    rule: 'a root volume that somebody attached elsewhere is left alone',
    file: gates,
    find: "&& attachment.kind === 'free'",
    put: '',
    test: [tests, 'nobody may have attached it elsewhere'],
  },
  {
    rule: 'a node that went back is not called upgraded',
    file: gates,
    find: "if (course === 'forth') return holds(on, 'no other root volume is left');",
    put: "return holds(on, 'no other root volume is left');",
    test: [stories, 'that the cloud refuses'],
  },
  {
    rule: 'a step after the proof that is taken again leaves the node proven',
    file: 'journal/step-transitions.ts',
    find: "|| names.indexOf(step) > names.indexOf('prove')",
    put: '',
    test: [stories, 'a snapshot of the old root that failed'],
  },
  {
    rule: 'a node that is tried once more gets snapshots and a task of its own',
    file: 'journal/step-transitions.ts',
    find: '...attemptsAnew(subject, fact.step),',
    put: '',
    test: [stories, 'tried once more under tokens of its own'],
  },
  {
    rule: 'reading a plan adds nothing to what was hashed',
    file: 'model/settings.ts',
    find: '({ ...deadlinesMs, ...given })',
    put: '({ ...laterDeadlinesMs, ...deadlinesMs, ...given })',
    test: ['proof/stored-journals.test.ts', 'plans that a released engine stored are read to the letter'],
  },
];
