import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { type ClusterConnection, CommandFailed, type Rotation, type RotationContext } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import { openSsh } from '../../provisioned/rollout/open-ssh.js';
import {
  stateLocation,
  readCurrentStackState,
  secretsOf,
  recordsOf,
  type CommandSession,
  type AccountSession,
  type ClusterSession,
} from '../../provisioned/session/cluster-session.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { openAllowedOperatorSecrets } from '../../provisioned/session/cluster-secrets.js';
import { isSettled, readSecretsNote, type SecretsNote, writeSecretsNote } from '../../state/secrets-note.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import { requireLogins, restartUses } from '../../provisioned/rollout/rejected-logins.js';

/** The direction of a rotation: forward to new secrets, or back to those from before it. */
export type RenewalDirection = Parameters<Rotation['next']>[1];

/** A rotation and its progress as last read by the command. */
interface Renewal {
  readonly renewal: Rotation;
  readonly note: SecretsNote;
  readonly direction: RenewalDirection;
  /** The rotation stage at which the operator confirmed that applications have the new files (`--applications-ready`). Omit if unconfirmed. */
  readonly readyAt?: string | null;
}

/**
 * Advances a secret rotation until nodes have new secrets to load or it is finished. Every node must already have loaded the current
 * secrets. Holds the lease, so that no other command replaces a node or writes secrets.
 */
export async function writeSecrets(from: CommandSession, what: Renewal): Promise<SecretsNote> {
  const write = (): Promise<SecretsNote> =>
    withClusterLease(from, async ({ session }) => {
      const description = await describe(session);
      let note = await readSecretsNote(recordsOf(session));
      refuseOvertaken(session, what.note, note);
      await requireLogins(session, description, restartUses);
      for (;;) {
        const written = await writeStage(session, { ...what, note, description });
        note = written.note;
        if (written.inUse === 'changed' || isSettled(note)) return note;
      }
    });
  const note = await from.interrupts.until('when the secrets of this stage are written', write);
  if (from.interrupts.readStopRequest() === 'none' || isSettled(note)) return note;
  throw new DOMException('stopped between two stages of the rotation', 'AbortError');
}

/**
 * Removes dead agents from the cluster, so that they do not hold up its rotation.
 * @throws {CommandFailed} (1) if the service has no agents.
 */
export async function removeAgents(session: CommandSession, names: readonly string[]): Promise<void> {
  const { name, rotations } = session.release.service;
  const rotation = rotations?.['default'];
  if (rotation?.removeAgents === undefined)
    throw CommandFailed.of('not-supported', 1, `--remove-agents: ${name} has no agents.`);
  await openSsh(session);
  const description = await describe(session);
  await using opened = await openObservedCluster(session, description);
  await rotation.removeAgents(names, buildContext(session, description, opened.reach));
}

function buildContext(
  session: AccountSession,
  description: ClusterDescription,
  reach: ClusterConnection,
): RotationContext {
  const { hints, say } = session;
  const operators = (): ReturnType<typeof openAllowedOperatorSecrets> =>
    openAllowedOperatorSecrets(secretsOf(session));
  const suggest = (command: string, args?: string): NextStep => hints.other(command, args);
  const typed = {
    again: hints.again.text,
    other: (command: string, args?: string) => suggest(command, args).text,
  };
  return { description, reach, operators, typed, suggest, say, now: session.now().getTime() };
}

async function describe(session: AccountSession): Promise<ClusterDescription> {
  const at = stateLocation(session);
  const state = await readCurrentStackState(session);
  if (state?.description != null) return state.description;
  throw new Error(`s3://${at.bucket}/${at.key} does not describe the cluster any more`);
}

/**
 * Writes the secrets of the next rotation stage, and records its progress before the first secret and after the last. A stage that fails
 * its check is not recorded.
 */
async function writeStage(
  session: ClusterSession,
  what: Renewal & { readonly description: ClusterDescription },
): Promise<{ readonly note: SecretsNote; readonly inUse: 'changed' | 'unchanged' }> {
  const { renewal, direction, description } = what;
  const { edition, stage: from, writing } = what.note;
  // A stage that was interrupted is finished first, even for `--undo`, because instances may have read some of its secrets.
  const to = writing === null ? renewal.next(from, direction) : writing.to;
  await using opened = await openObservedCluster(session, description);
  const place = {
    ...buildContext(session, description, opened.reach),
    // Safety rule: `--applications-ready` counts only for the rotation stage at which it was given, because applications cannot have the
    // certificate files of a later stage yet.
    applications: from !== null && what.readyAt === from ? ('ready' as const) : ('unknown' as const),
  };
  const secrets = secretsOf(session).nodes;
  if (writing === null) await renewal.check?.(secrets, { from, to }, place);
  await writeSecretsNote(recordsOf(session), { edition, stage: from, writing: { to } });
  const inUse = await renewal.write(secrets, { from, to }, place);
  const note = { edition: inUse === 'changed' ? edition + 1 : edition, stage: to, writing: null };
  await writeSecretsNote(recordsOf(session), note);
  if (to !== null) session.say(`secrets: ${renewal.says(to)}`);
  return { note, inUse };
}

/** Refuses to continue if another command has advanced the rotation, because not every node may have loaded the stage that it wrote. */
function refuseOvertaken({ hints }: AccountSession, seen: SecretsNote, now: SecretsNote): void {
  if (JSON.stringify(seen) === JSON.stringify(now)) return;
  throw CommandFailed.of(
    'renewal-overtaken',
    3,
    'Another command has continued this rotation in the meantime.',
    hints.other('status'),
  );
}
