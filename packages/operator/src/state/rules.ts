import {
  type Operation,
  type OperationOf,
  type OperationRequest,
  runOf,
  type UnfinishedRun,
} from './operation.js';

/** Whether a command may run while an operation is unfinished. `resumes`: it continues that operation. */
export type Verdict = 'allowed' | 'resumes' | 'refused';

/** A verdict that depends on the operation's stage, or on the command's options. */
export interface Condition<Subject extends Operation = Operation> {
  /** The rule as the manual states it. */
  readonly says: string;
  readonly decide: (operation: Subject, request: OperationRequest, all: readonly Operation[]) => Verdict;
}

/** A cell of the admission table. */
export type Rule<Subject extends Operation = Operation> = Verdict | Condition<Subject>;

function isOwnRelease({ record }: UnfinishedRun, { release = record.release }: OperationRequest): boolean {
  return record.release === release;
}

/** A run is resumed only with its own target. Anything else would mix two changes. */
export const ownRun: Condition = {
  says: 'Resumes a run to the same definition or release, and is refused during any other run.',
  decide: (operation, request) => {
    const run = runOf(operation);
    if (run === null) return 'allowed';
    return isOwnRelease(run, request) && request.hasOtherDefinition !== true ? 'resumes' : 'refused';
  },
};

/** A plan of another definition could not be applied. */
export const sameFile: Condition = {
  says: 'Refused if the definition differs from the one that is being applied.',
  decide: (operation, { hasOtherDefinition }) =>
    hasOtherDefinition === true && (operation.kind === 'resize' || runOf(operation) !== null)
      ? 'refused'
      : 'allowed',
};

/** A resize ends at its own size, or is aborted. */
export const sameSize: Condition<OperationOf<'resize'>> = {
  says: 'Resumes with the same number of nodes, and is refused with another.',
  decide: ({ sizes }, { nodes }) =>
    sizes === null || nodes === undefined || nodes === sizes.to ? 'resumes' : 'refused',
};

/** Between its runs, a rotation may wait for applications for days. */
export const noRun: Condition = {
  says: 'Refused while its run is unfinished, and allowed between its runs.',
  decide: (operation) => (runOf(operation) === null ? 'allowed' : 'refused'),
};

/** Only a release that knows the run's target can execute it. */
export const controls: Condition = {
  says: 'Continues the run, unless that goes to neither this release nor the previous one.',
  decide: (operation, request) => {
    const run = runOf(operation);
    if (run === null) return 'allowed';
    return isOwnRelease(run, request) || run.record.release === request.previous ? 'resumes' : 'refused';
  },
};

/** A rollback targets the previous release, but is a command of the newer one. */
export const ownBack: Condition = {
  says: 'Resumes a rollback to this release or the previous one, and is refused during any other.',
  decide: controls.decide,
};

/** A process that is executing a run must first stop at a safe point. */
export const abortsIt: Condition<OperationOf<'repair' | 'upgrade'>> = {
  says: 'Aborts the run first. Refused while a process is executing it, and if it goes to another release.',
  decide: ({ run }, request) => (isOwnRelease(run, request) && !run.hasRunner ? 'allowed' : 'refused'),
};

/** A halted repair may be waiting for another node, which only a new plan can include. */
export const notHalted: Condition<OperationOf<'repair'>> = {
  says: 'Resumes the repair, unless it has halted.',
  decide: ({ run }) => (run.phase === 'halted' ? 'refused' : 'resumes'),
};

/** Safety rule: no backup is taken once a conversion has begun, because a volume may hold parts of both formats. */
export const oneFormat: Condition = {
  says: 'Refused once the run has begun to convert the data.',
  decide: (operation) => (runOf(operation)?.isConverting === true ? 'refused' : 'allowed'),
};

/**
 * Safety rule: no other command changes a cluster during a restore, because its members may hold different data. While the restore is
 * creating the cluster, that is still empty, and may need other commands.
 */
export const whileNew: Condition<OperationOf<'restore'>> = {
  says: 'Allowed only while the restore is creating the cluster.',
  decide: ({ entry }) => (entry.stage === 'create' ? 'allowed' : 'refused'),
};

/** In its last stage, a restore has loaded and started every member, and only waits for them. */
export const onceLoaded: Condition<OperationOf<'restore'>> = {
  says: 'Allowed only while the restore is creating the cluster, or once it has started the members with the restored data.',
  decide: ({ entry }) => (entry.stage === 'create' || entry.stage === 'finish' ? 'allowed' : 'refused'),
};

/** A restore resumes only a creation that it has begun itself. */
export const ownCreate: Condition = {
  says: 'Resumes a creation that the restore began, and is refused during any other.',
  decide: (_, __, all) =>
    all.some((one) => one.kind === 'restore' && one.entry.stage === 'create') ? 'resumes' : 'refused',
};

/**
 * Safety rule: a finalization may have reached members that do not report it. A rollout that keeps the version is allowed, since
 * finalizing needs healthy members.
 */
export const sameVersion: Condition<OperationOf<'finalization'>> = {
  says: 'Refused if the service version would change.',
  decide: ({ entry }, { serviceVersion = entry.serviceVersion }) =>
    serviceVersion === entry.serviceVersion ? 'allowed' : 'refused',
};

/**
 * Safety rule: no run begins during a password rotation, because a new instance may not accept the other members' logins. The rotation
 * cannot finish without a quorum, so a lost instance is replaced, and a restore creates its cluster.
 */
export const ifLost: Condition<OperationOf<'passwords'>> = {
  says: 'Allowed only if a node has no running instance, or for a restore.',
  decide: ({ hasLostInstance }, _, all) =>
    hasLostInstance || all.some(({ kind }) => kind === 'restore') ? 'allowed' : 'refused',
};

/** An unfinished password rotation may itself be why a run has stopped. */
export const ifBegun: Condition = {
  says: 'Refused during a run, unless a rotation of passwords is unfinished too, or the service records that itself.',
  decide: (operation, { hasOwnPasswordRecord }, all) =>
    runOf(operation) === null || hasOwnPasswordRecord === true || all.some(({ kind }) => kind === 'passwords')
      ? 'allowed'
      : 'refused',
};

/** Safety rule: once a value is stored, members may differ in it. Until then, a change may wait for its window for days. */
export const unstored: Condition<OperationOf<'settings'>> = {
  says: 'Allowed until the change has begun to store its values, for example while it waits for a maintenance window.',
  decide: ({ change }) => (change.isStored ? 'refused' : 'allowed'),
};
