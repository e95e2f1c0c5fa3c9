import { clusterInstances, tagKeys, tagOf } from '@moult/aws';
import type { StackState } from '../session/stack-state.js';
import {
  type ClusterSession,
  stateLocation,
  currentStackState,
  clusterId,
} from '../session/cluster-session.js';
import { currentRun, type RunSeen } from '../../rollout/current-run.js';
import { CommandFailed } from '@moult/service';
import { type ActionCommand, nextAction, type Actions } from '../../rollout/next-action.js';
import { rollbackImage } from './run-origin.js';
import { type Situation, situationOf } from '../../rollout/situation.js';

/** What was read at one moment, and the situation it shows. */
export interface ObservedSituation {
  readonly seen: RunSeen;
  readonly state: StackState | null;
  readonly situation: Situation;
}

/** Reads pointer, journal, state and machines. Changes nothing and logs in nowhere. */
export async function observeSituation(session: ClusterSession): Promise<ObservedSituation> {
  const { clients } = session;
  const [seen, state, found] = await Promise.all([
    currentRun(session),
    currentStackState(session),
    clusterInstances(clients.ec2Reads, clusterId(session)),
  ]);
  const instances = found.map(({ id, tags }) => ({ id, release: tagOf(tags, tagKeys.release) }));
  return { seen, state, situation: situationOf({ ...seen, state, instances }) };
}

/** What a command does here and now. Throws {@link CommandFailed} with the reason and the next command when it does nothing. */
export async function decideAction<Kind extends ActionCommand>(
  session: ClusterSession,
  command: Kind,
): Promise<ObservedSituation & { readonly action: Actions[Kind] }> {
  const around = await observeSituation(session);
  const { release, config, typed } = session;
  const { bucket, key } = stateLocation(session);
  const stack = around.state?.description ?? null;
  const action = nextAction(command, around.situation, {
    release: release.name,
    previous: release.previous?.name,
    hasRollbackImage: stack !== null && rollbackImage(around.seen, release.name, stack) !== undefined,
    environment: config.environment,
    state: `s3://${bucket}/${key}`,
    typed,
  });
  if (action.kind === 'refused')
    throw CommandFailed.of(action.reason, action.exitCode, action.because, action.next);
  return { ...around, action };
}
