import type { ClusterDescription } from '@moult/cluster-stack';
import { CommandFailed, type Rotation } from '@moult/service';
import {
  type ClusterSession,
  stateLocation,
  currentStackState,
  secretsOf,
  recordsOf,
} from '../session/cluster-session.js';
import { openObservedCluster } from '../rollout/open-run.js';
import { allowedOperatorSecrets } from '../stack/cluster-secrets.js';
import { isSettled, readSecretsNote, type SecretsNote, writeSecretsNote } from '../stack/secrets-note.js';
import { withClusterLease } from '../stack/with-cluster-lease.js';

/** Towards new secrets, or back to those from before the renewal. */
export type RenewalDirection = Parameters<Rotation['next']>[1];

/** What is renewed, and how far it is as the command knows it. */
interface Renewal {
  readonly renewal: Rotation;
  readonly note: SecretsNote;
  readonly direction: RenewalDirection;
  /** The stage at which a person has said that applications have the files that they need for the next one. Absent: nobody has. */
  readonly readyAt?: string | null;
}

/**
 * Writes one stage after the other, until nodes have something to read or the renewal is over. Every node must have read the stage that
 * is noted. Under the lease, so that nobody replaces a node or writes a stage meanwhile.
 */
export async function writeSecrets(from: ClusterSession, what: Renewal): Promise<SecretsNote> {
  const write = (): Promise<SecretsNote> =>
    withClusterLease(from, async ({ session }) => {
      const description = await describe(session);
      let note = await readSecretsNote(recordsOf(session));
      refuseOvertaken(session, what.note, note);
      for (;;) {
        const written = await writeStage(session, { ...what, note, description });
        note = written.note;
        if (written.inUse === 'changed' || isSettled(note)) return note;
      }
    });
  const note = await from.interrupts.until('when the secrets of this stage are written', write);
  if (from.interrupts.wish() === 'none' || isSettled(note)) return note;
  throw new DOMException('stopped between two stages of the renewal', 'AbortError');
}

async function describe(session: ClusterSession): Promise<ClusterDescription> {
  const at = stateLocation(session);
  const state = await currentStackState(session);
  if (state?.description != null) return state.description;
  throw new Error(`s3://${at.bucket}/${at.key} does not describe the cluster any more`);
}

/** The stage is noted before its first secret is written, and again after its last one. One that may not begin is not noted. */
async function writeStage(
  session: ClusterSession,
  what: Renewal & { readonly description: ClusterDescription },
): Promise<{ readonly note: SecretsNote; readonly inUse: 'changed' | 'unchanged' }> {
  const { renewal, direction, description } = what;
  const { edition, stage: from, writing } = what.note;
  // A stage that was begun is finished whatever is wanted now: machines may have read some of it.
  const to = writing === null ? renewal.next(from, direction) : writing.to;
  await using opened = await openObservedCluster(session, description);
  const place = {
    description,
    reach: opened.reach,
    operators: () => allowedOperatorSecrets(secretsOf(session)),
    // Safety rule: what was said before there were new files says nothing of them.
    applications: from !== null && what.readyAt === from ? ('ready' as const) : ('unknown' as const),
    typed: session.typed,
    now: session.now().getTime(),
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

/** Whoever went on since this command looked has written a stage that not every node has read. */
function refuseOvertaken({ typed }: ClusterSession, seen: SecretsNote, now: SecretsNote): void {
  if (JSON.stringify(seen) === JSON.stringify(now)) return;
  throw CommandFailed.of(
    'renewal-overtaken',
    3,
    'Another command went on with this renewal meanwhile.',
    typed.other('status'),
  );
}
