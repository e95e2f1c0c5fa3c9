import type { Operation, OperationCommand, OperationOf, OperationRequest } from './operation.js';
import {
  abortsIt,
  controls,
  ifBegun,
  ifLost,
  noRun,
  notHalted,
  onceLoaded,
  oneFormat,
  ownBack,
  ownCreate,
  ownRun,
  type Rule,
  sameFile,
  sameSize,
  sameVersion,
  unstored,
  type Verdict,
  whileNew,
} from './rules.js';

/** The columns of the admission table. If several operations refuse a command, the first one is named. */
export const operationKinds = [
  'restore',
  'resize',
  'creation',
  'repair',
  'upgrade',
  'rollback',
  'restart',
  'rotation',
  'expired-certificates',
  'passwords',
  'finalization',
  'settings',
  'resize-cleanup',
] as const;

type Cells<Kinds> = { readonly [At in keyof Kinds]: Rule<OperationOf<Kinds[At] & Operation['kind']>> };

/** A command's rule for every kind of operation. No value has this type while a kind lacks its column. */
type Row = Operation['kind'] extends (typeof operationKinds)[number] ? Cells<typeof operationKinds> : never;

const [yes, resumes, no] = ['allowed', 'resumes', 'refused'] as const;

/**
 * Which command may run while which operation is unfinished. Every command consults it at its start, and again under the lease.
 *
 * Safety rules without a condition of their own: during a resize, no other command starts a node, which may not be a member yet, or no
 * longer. During a restore, no backup is taken, because that of an empty cluster would become the newest and let the real one expire. No
 * switchover happens while members may differ in version, settings or passwords.
 */
// prettier-ignore
export const admissionTable: Readonly<Record<OperationCommand, Row>> = {
  //                   restore     resize    creation   repair     upgrade    rollback   restart   rotation  expired  passwords finalization settings  cleanup
  read:               [yes,        yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  plan:               [yes,        sameFile, sameFile,  sameFile,  sameFile,  sameFile,  sameFile, sameFile, yes,     yes,      sameVersion, yes,      yes],
  create:             [whileNew,   no,       ownRun,    ownRun,    no,        no,        no,       noRun,    yes,     ifLost,   yes,         yes,      yes],
  replace:            [onceLoaded, no,       no,        notHalted, no,        no,        no,       noRun,    yes,     ifLost,   yes,         yes,      yes],
  restart:            [no,         no,       no,        no,        no,        no,        resumes,  noRun,    yes,     no,       sameVersion, unstored, yes],
  'repair-auto':      [no,         no,       no,        no,        no,        no,        no,       no,       no,      no,       no,          no,       no],
  upgrade:            [whileNew,   no,       no,        ownRun,    ownRun,    no,        no,       ownRun,   yes,     no,       sameVersion, yes,      resumes],
  resize:             [no,         sameSize, no,        no,        no,        no,        no,       no,       no,      no,       yes,         yes,      yes],
  'grow-volumes':     [whileNew,   yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  settings:           [whileNew,   no,       no,        no,        no,        no,        no,       noRun,    yes,     yes,      yes,         resumes,  yes],
  rollback:           [whileNew,   no,       no,        abortsIt,  abortsIt,  ownBack,   no,       noRun,    yes,     no,       sameVersion, yes,      yes],
  pause:              [yes,        yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  resume:             [whileNew,   controls, controls,  controls,  controls,  controls,  controls, controls, yes,     yes,      yes,         resumes,  yes],
  abort:              [whileNew,   controls, controls,  controls,  controls,  controls,  controls, controls, yes,     yes,      yes,         resumes,  yes],
  'abandon-run':      [yes,        yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  finalize:           [whileNew,   no,       no,        no,        no,        no,        no,       noRun,    yes,     yes,      resumes,     yes,      yes],
  switchover:         [no,         no,       no,        no,        no,        no,        no,       noRun,    no,      no,       yes,         unstored, yes],
  backup:             [no,         yes,      yes,       yes,       oneFormat, oneFormat, yes,      yes,      yes,     yes,      yes,         yes,      yes],
  restore:            [resumes,    no,       ownCreate, no,        no,        no,        no,       noRun,    yes,     yes,      yes,         yes,      yes],
  'abandon-restore':  [yes,        yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  rotate:             [whileNew,   no,       no,        no,        no,        no,        no,       ownRun,   no,      no,       sameVersion, yes,      yes],
  'replace-expired':  [yes,        no,       yes,       yes,       yes,       yes,       yes,      yes,      resumes, yes,      yes,         yes,      yes],
  'rotate-passwords': [whileNew,   no,       ifBegun,   ifBegun,   ifBegun,   ifBegun,   ifBegun,  ifBegun,  yes,     resumes,  yes,         yes,      yes],
  'reset-logins':     [whileNew,   yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     no,       yes,         yes,      yes],
  'grant-access':     [whileNew,   yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  'enable-access':    [whileNew,   no,       no,        no,        no,        no,        no,       noRun,    yes,     yes,      yes,         yes,      yes],
  destroy:            [yes,        no,       yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  'delete-data':      [yes,        yes,      yes,       yes,       yes,       yes,       yes,      yes,      yes,     yes,      yes,         yes,      yes],
  'move-data':        [no,         no,       no,        no,        no,        no,        no,       no,       no,      no,       no,          no,       no],
  release:            [yes,        yes,      no,        no,        no,        no,        no,       yes,      yes,     yes,      yes,         yes,      yes],
};

/** The table's verdict on a command for one of the unfinished operations in `all`. Pure. */
export function judgeCommand(
  request: OperationRequest,
  operation: Operation,
  all: readonly Operation[],
): Verdict {
  const rule = admissionTable[request.command][operationKinds.indexOf(operation.kind)] as Rule;
  return typeof rule === 'string' ? rule : rule.decide(operation, request, all);
}

/** The first operation that refuses a command, if there is one. Pure. */
export function findBlocker(request: OperationRequest, all: readonly Operation[]): Operation | undefined {
  return all.find((operation) => judgeCommand(request, operation, all) === 'refused');
}

/** The kinds of operation that can affect all of a command's rows. It reads no other records, so that a damaged one blocks as little as possible. Pure. */
export function listRelevantKinds(...rows: readonly OperationCommand[]): readonly Operation['kind'][] {
  return operationKinds.filter((_, at) => rows.every((row) => admissionTable[row][at] !== 'allowed'));
}
