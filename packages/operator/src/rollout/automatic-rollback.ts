import type { RunEnd } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { observeCurrentRun } from '../state/current-run.js';
import { CommandStopped } from '../messages/outcome.js';
import type { AdmittedCluster } from './managed-cluster.js';

/** Whether a check has paused a run and requested its rollback. Always false after an interrupt, so that the operator decides. */
export function isRollbackDue({ runner }: AdmittedCluster, end: RunEnd): end is RunEnd & { kind: 'paused' } {
  return (
    end.kind === 'paused' && end.check?.rollback === true && runner.interrupts.readStopRequest() === 'none'
  );
}

/** Rolls back after a firing alarm. Returns the command's stop, or null if the rollback is refused, which leaves the run paused. */
export async function rollBackAutomatically(
  cluster: AdmittedCluster,
  because: string,
): Promise<CommandStopped | null> {
  const { runner, records } = cluster;
  if (cluster.rollBack === undefined) return null;
  // Safety rule: a run that does not change the image, such as a change of instance type, is not rolled back automatically. A rollback
  // would either complete this run or undo the previous upgrade.
  if ((await observeCurrentRun(records)).pointer.record?.keepsImage === true) {
    runner.say('no automatic rollback: this run does not change the image');
    return null;
  }
  runner.say(`rolling back: ${because}`);
  try {
    await cluster.rollBack();
  } catch (error) {
    const { phase } = (await observeCurrentRun(records)).progress;
    if (!(error instanceof CommandFailed) || phase.kind !== 'paused') throw error;
    runner.say(`the automatic rollback was refused: ${error.message}`);
    return null;
  }
  return new CommandStopped('needs-operator', {
    lines: [`the upgrade was rolled back: ${because}`],
    reasons: ['rolled-back'],
  });
}
