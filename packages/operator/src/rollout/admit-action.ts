import { CommandFailed } from '@moult/service';
import { type Operation, runOf } from '../state/operation.js';
import { admitCommand } from '../state/with-operation.js';
import type { AdmittedCluster, ManagedCluster, PlannedRollout } from './managed-cluster.js';
import { type ActionCommand, type Actions, nextAction } from './next-action.js';
import { lost, type RefusedAction } from './refused-action.js';

/** An admitted command's action, and its cluster. */
type AdmittedAction<Kind extends ActionCommand> = Actions[Kind] & {
  readonly cluster: AdmittedCluster;
  readonly unfinished: readonly Operation[];
};

/**
 * Admits a command, and decides its action.
 * @throws {CommandFailed} with the reason and the next command, if an unfinished operation or the cluster's state refuses it.
 */
export async function decideAction<Kind extends ActionCommand>(
  command: Kind,
  given: ManagedCluster,
): Promise<AdmittedAction<Kind>> {
  const { situation, context, last } = given;
  if (situation.kind === 'stack-lost') throw toFailure(lost(situation, context));
  const cluster = given.forCommand(command);
  const { unfinished, resumed } = await admitCommand(cluster.scope, { last });
  const resumesRun = resumed.some((one) => runOf(one) !== null);
  const action = nextAction(command, { situation, resumesRun }, context);
  if (action.kind === 'refused') throw toFailure(action);
  return { ...action, cluster, unfinished };
}

function toFailure({ reason, exitCode, because, next }: RefusedAction): CommandFailed {
  return CommandFailed.of(reason, exitCode, because, next);
}

/**
 * Admits a command again, now that the version of its plan is known.
 * @throws {CommandFailed} (4) if an unfinished finalization rules that version out.
 */
export async function admitVersion(
  { scope }: AdmittedCluster,
  planned: PlannedRollout | null | undefined,
): Promise<void> {
  if (planned?.kind !== 'planned') return;
  const request = { ...scope.request, serviceVersion: planned.plan.serviceVersion };
  await admitCommand({ ...scope, request }, { kinds: ['finalization'] });
}
