import { CommandFailed, requireCapability, type Rotation } from '@moult/service';
import {
  secretsOf,
  recordsOf,
  type CommandSession,
  type AccountSession,
  type ClusterSession,
} from '../../provisioned/session/cluster-session.js';
import { decideAction } from '../../rollout/admit-action.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { optionOf, renewalUnderWay, reread } from '../../state/reread.js';
import { isSettled, readSecretsNote, type SecretsNote } from '../../state/secrets-note.js';
import { removeAgents, writeSecrets } from './write-secrets.js';
import { upgradeRequest } from '../../rollout/plan-rollout.js';
import { resumeRun } from '../../rollout/run-rollout.js';
import { renewPasswords } from './renew-passwords.js';
import { replaceExpired } from './replace-expired.js';
import { rollOut } from '../../rollout/upgrade.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { resetLogins } from './reset-logins.js';
import { type CommandRequest, selectMode } from './index.js';
import type { RenewalMode } from '../api.js';
import type { OpenProvisioned } from '../command.js';

/** The modes that replace nodes. */
type StagedMode = Exclude<RenewalMode, 'passwords' | 'reset-logins'>;

/**
 * Rotates a cluster's own secrets in stages. A stage is written only when every node runs with the previous one and the cluster is verified healthy.
 * Running it again resumes it.
 */
export async function runProvisioned(
  { session }: Pick<OpenProvisioned<CommandSession>, 'session'>,
  request: CommandRequest,
): Promise<void> {
  const what = selectMode(request);
  const { removeAgents: deadAgents = [] } = request;
  await session.login();
  if (deadAgents.length > 0) await removeAgents(await admitSession(session, 'rotate'), deadAgents);
  if (what === 'reset-logins') return resetLogins(session);
  if ((what === 'renew' || what === 'applications-ready') && (await replaceExpired(session))) return;
  return what === 'passwords' ? renewPasswords(session) : rotate(await admitSession(session, 'rotate'), what);
}

async function rotate(session: CommandSession, what: StagedMode): Promise<void> {
  const note = await readSecretsNote(recordsOf(session));
  const renewal = renewalFor(session, note, what);
  const direction = what === 'undo' ? 'back' : 'forward';
  const readyAt = what === 'applications-ready' ? note.stage : null;
  if (isSettled(note) && renewal.plan !== undefined) {
    const planned = await renewal.plan(secretsOf(session).nodes);
    if (planned === null) {
      session.say('nothing to do: members already use TLS for RPC');
      return;
    }
    for (const line of planned) session.say(line);
  }
  await rotateInStages(note, {
    bring: () => rollOutSecrets({ ...session, report: 'on' }),
    write: (now) => writeSecrets(session, { renewal, note: now, direction, readyAt }),
  });
  session.say(
    `done: ${renewal.done ?? 'every node has loaded the stored secrets, and the old ones are deleted'}`,
  );
  if (direction === 'forward' && renewal.afterwards !== undefined) session.say(renewal.afterwards);
}

/** Selects the rotation, and refuses if another one is unfinished. */
function renewalFor(
  { release, config, hints }: AccountSession,
  note: SecretsNote,
  what: StagedMode,
): Rotation {
  const { service } = release;
  const current = renewalUnderWay(service, note);
  // Safety rule: an unfinished rotation that this release does not support is refused. It would be treated as finished, and nodes would
  // lack the certificates that its later stages need.
  if (current === undefined && !isSettled(note)) {
    const because = `${release.name} does not support the unfinished rotation: continue it with the release that started it.`;
    throw CommandFailed.of('unknown-renewal', 4, because);
  }
  const { authority, mesh, default: renewal, rpc: rpcTls } = requireCapability(service, 'rotations');
  const undone = current === reread ? renewal : (current ?? renewal);
  const wanted = {
    renew: renewal,
    reread,
    'rpc-tls': rpcTls,
    authority,
    'mesh-ca': mesh,
    undo: undone,
    'applications-ready': renewal,
  }[what];
  if (wanted === undefined)
    throw CommandFailed.of('not-supported', 1, `${service.name} of ${release.name} ${lacks(what)}.`);
  if (current === undefined && what === 'applications-ready') {
    const because = `No rotation in ${config.environment} is waiting for applications.`;
    throw CommandFailed.of('no-renewal', 1, because, hints.other('status'));
  }
  if (current === undefined && what === 'undo') {
    const because = `No rotation is in progress in ${config.environment}: there is nothing to undo.`;
    throw CommandFailed.of('no-renewal', 1, because, hints.other('status'));
  }
  if (current === undefined || current === wanted) return wanted;
  const next = hints.other('renew-certificates', optionOf(service, current));
  throw CommandFailed.of('renewal-under-way', 4, 'Another rotation is in progress.', next);
}

function lacks(what: RenewalMode): string {
  if (what === 'rpc-tls') return 'does not support enabling TLS for RPC';
  if (what === 'authority') return 'does not rotate its certificate authority (CA) separately';
  if (what === 'mesh-ca') return 'has no service mesh CA that Moult can rotate';
  return 'has no secrets that this command rotates';
}

/** Rolls the stored secrets out to every node before writing the next stage, until the rotation is finished. */
export async function rotateInStages(
  first: SecretsNote,
  by: {
    /** Rolls the stored secrets out. Rejects unless every node has them and the cluster is healthy. */
    readonly bring: () => Promise<void>;
    readonly write: (note: SecretsNote) => Promise<SecretsNote>;
  },
): Promise<void> {
  let note = first;
  do {
    await by.bring();
    note = await by.write(note);
  } while (!isSettled(note));
}

/** Replaces every node that was launched with another edition (version) of the secrets. */
async function rollOutSecrets(session: ClusterSession): Promise<void> {
  for (;;) {
    const action = await decideAction('rotate', await readProvisioned(session));
    const { cluster } = action;
    if (action.kind === 'roll') return rollOut(cluster, { ...upgradeRequest(cluster), replacesLater: true });
    // Resumes the unfinished run and then plans again, because that run may be older than the secrets and only a fresh plan proves that
    // every node has them.
    await resumeRun(cluster, action.record);
  }
}
