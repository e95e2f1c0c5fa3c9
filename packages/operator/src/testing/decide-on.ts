import { nothingYet, type Phase } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { openLease } from '../state/lease.js';
import { decideAction } from '../rollout/admit-action.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import type { ActionCommand, CommandContext } from '../rollout/next-action.js';
import { isOngoing, type Situation } from '../rollout/situation.js';
import { MemoryObjects } from './memory-objects.js';

/** A command's action, or its refusal. */
interface Decided {
  readonly kind: string;
  readonly reason?: string | undefined;
  readonly because?: string;
  readonly next?: string | undefined;
}

/** Admits a command on a cluster in this situation, and decides its action. A run that is under way has a live runner, unless that is gone. */
export async function decideOn(
  command: ActionCommand,
  situation: Situation,
  context: CommandContext,
): Promise<Decided> {
  const records = { s3: new MemoryObjects().client(), place: { bucket: 'moult-state', prefix: 'moult/' } };
  if (situation.kind === 'under-way' && situation.runnerGone !== true)
    await openLease(records, Date.now).acquire('grace', 60_000);
  const phase = { ...situation, kind: situation.kind === 'under-way' ? 'running' : situation.kind } as Phase;
  const last = isOngoing(situation)
    ? { pointer: { record: situation.record }, progress: { ...nothingYet, plan: {}, phase } }
    : { pointer: { record: null }, progress: nothingYet };
  const cluster = { records, last, situation, context, runner: { hints: context.hints } };
  const { hints, release, previous } = context;
  const forCommand = () => ({
    ...cluster,
    scope: { records, hints, request: { command, release, previous } },
  });
  return decideAction(command, { ...cluster, forCommand } as unknown as ManagedCluster).catch(
    (error: unknown) => {
      if (!(error instanceof CommandFailed)) throw error;
      const { reasons, exitCode, message, next } = error;
      return { kind: 'refused', reason: reasons[0], exitCode, because: message, next };
    },
  );
}
