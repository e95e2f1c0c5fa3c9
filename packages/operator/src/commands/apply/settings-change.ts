import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { openSsh } from '../../backup/cluster-state.js';
import { configuredChecks } from '../../rollout/checks/runner-checks.js';
import { isPlainObject } from '../../definition/settings.js';
import { observeCurrentRun, runUnderWay } from '../../state/current-run.js';
import { readSettingsChange, recordSettingsEvent, replaySettings } from '../../state/settings-record.js';
import { admitCommand } from '../../state/with-operation.js';
import { CommandStopped } from '../../messages/outcome.js';
import { assignCommand } from '../../provisioned/session/admit-session.js';
import {
  type ClusterSession,
  recordsOf,
  runnerOf,
  type CommandSession,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import { type CommandHints, reasonPlaceholder } from '../../messages/command-hints.js';
import type { ControlRequest } from '../../rollout/control-run.js';
import { restartForSettings, type SettingsEnd } from './settings-restarts.js';

/**
 * `planned`: the restarts pass the maintenance windows, alarms, hooks and approval. Those of a creation, a rollback or a restore are
 * `exempt`, like these operations themselves: an alarm must not block its own rollback.
 */
export type Disruption = 'exempt' | 'planned';

/** Gives the members the definition's `clusterSettings`. It resumes an unfinished change. */
export async function applyClusterSettings(given: ClusterSession, disruption: Disruption): Promise<void> {
  const { service, clusterSettings } = given.release;
  if (service.provisioning?.clusterSettings === undefined) return;
  if (clusterSettings === undefined && (await readSettingsChange(recordsOf(given))).length === 0) return;
  const session = disruption === 'exempt' ? keepSlots(given) : given;
  return continueChange(assignCommand(session, 'settings'), disruption);
}

/** Safety rule: a rollback or a restore drops no logical slot, although its definition may be one that has dropped an earlier slot of that name. */
function keepSlots(session: ClusterSession): ClusterSession {
  const { release } = session;
  const slots = release.clusterSettings?.['logicalSlots'];
  if (!isPlainObject(slots)) return session;
  const logicalSlots = Object.fromEntries(Object.entries(slots).filter(([, slot]) => slot !== false));
  return {
    ...session,
    release: { ...release, clusterSettings: { ...release.clusterSettings, logicalSlots } },
  };
}

async function continueChange(
  session: CommandSession,
  disruption: Disruption,
  isResumed = false,
): Promise<void> {
  const gates = disruption === 'planned' ? configuredChecks(runnerOf(session).checks) : null;
  const end = await session.interrupts
    .until('before the next restart', () =>
      withClusterLease(session, (leased) => restartForSettings(leased, gates)),
    )
    .catch((error: unknown) => {
      if (error instanceof CommandFailed || error instanceof DOMException) throw error;
      const because = `clusterSettings are not applied. ${errorMessage(error)}`;
      throw CommandFailed.of('member-unhealthy', 3, because, session.hints.other('status'));
    });
  reportEnd(session, end, isResumed);
}

/** A `resume` that a check has paused again does not advise itself, because it would end in the same way. */
function createPauseStop(
  { because, reasons }: Extract<SettingsEnd, { readonly kind: 'paused' }>,
  hints: CommandHints,
  isResumed: boolean,
): CommandStopped {
  const [resume, abort] = [hints.other('resume', reasonPlaceholder), hints.other('abort', reasonPlaceholder)];
  const isHeld = reasons.includes('paused-by-check');
  const lines = [
    `paused: ${because}`,
    ...(isHeld
      ? ['Resume the change of cluster settings once this check can pass, or end it with abort.']
      : []),
  ];
  const commands = isHeld && isResumed ? { also: [resume, abort] } : { next: resume, also: [abort] };
  return new CommandStopped('needs-operator', { lines, reasons, ...commands });
}

function reportEnd(session: AccountSession, end: SettingsEnd, isResumed: boolean): void {
  const { hints } = session;
  switch (end.kind) {
    case 'unchanged':
      return;
    case 'done':
      session.say('done: every member has the cluster settings');
      return;
    case 'paused':
      throw createPauseStop(end, hints, isResumed);
    case 'aborted': {
      const lines = [
        end.isStored
          ? 'aborted: a member that has not restarted takes the stored cluster settings at its next start.'
          : 'aborted: no cluster setting was stored.',
      ];
      throw new CommandStopped('needs-operator', { lines, reasons: ['aborted'], next: hints.other('plan') });
    }
  }
}

const requestEvents = { pause: 'paused', resume: 'resumed', abort: 'aborted' } as const;

/**
 * Pauses, resumes or aborts the unfinished change of cluster settings. A live process reads the request before its next restart. Returns false if there is no such change, or if a run is unfinished, which the request is meant for then.
 */
export async function controlSettings(
  given: ClusterSession,
  { kind, because }: ControlRequest,
): Promise<boolean> {
  const records = recordsOf(given);
  if (given.release.service.provisioning?.clusterSettings === undefined) return false;
  const change = replaySettings(await readSettingsChange(records));
  if (change === null || runUnderWay(await observeCurrentRun(records)) !== null) return false;
  const session = assignCommand(given, kind);
  const { unfinished } = await admitCommand(session.operations);
  if (unfinished.some((one) => one.kind === 'resize')) return false;
  if (because.trim() === '') throw CommandFailed.of('request-rejected', 1, `${kind} needs a reason.`);
  const event = {
    kind: requestEvents[kind],
    says: because,
    by: session.holder,
    at: session.now().toISOString(),
  };
  if (!(await recordSettingsEvent(records, event))) return false;
  session.say(`${kind} is recorded: ${because}`);
  if (kind !== 'resume') session.say('the change of cluster settings stops before its next restart');
  if (kind === 'abort') await continueChange(session, 'planned');
  if (kind === 'resume') {
    const resuming = assignCommand(given, 'settings');
    await openSsh(resuming);
    await continueChange(resuming, 'planned', true);
  }
  return true;
}
