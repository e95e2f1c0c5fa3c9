import { setTimeout as sleep } from 'node:timers/promises';
import { listClusterInstances, secretLagMs } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed, type SecretStore } from '@moult/service';
import { storesOf, secretsOf, type CommandSession, type AccountSession } from '../session/cluster-session.js';
import { ensureArchiveKey } from './archive.js';
import { openAllowedOperatorSecrets } from '../session/cluster-secrets.js';
import { isSettled, readSecretsNote } from '../../state/secrets-note.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { withClusterLease } from './with-cluster-lease.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import type { ClusterStores } from '../session/cluster-stores.js';

/** Ensures that the release's secrets exist before instances read them at boot. Holds the lease, because nothing may be added during a rotation. */
export async function ensureSecrets(from: CommandSession, description: ClusterDescription): Promise<void> {
  await withClusterLease(from, async ({ session }) => {
    await ensureUnderLease(session, description).catch(async (error: unknown) => {
      if (!isSecretMissing(error)) throw error;
      // Parameter Store's listing may lag behind a secret that was just stored again.
      await sleep(secretLagMs);
      await ensureUnderLease(session, description);
    });
    await ensureArchiveKey(session);
  });
}

function isSecretMissing(error: unknown): boolean {
  if (error instanceof CommandFailed) return error.reasons.includes('secret-missing');
  return error instanceof Error && 'reason' in error && error.reason === 'secret-missing';
}

async function ensureUnderLease(session: AccountSession, description: ClusterDescription): Promise<void> {
  const { access } = session.release;
  const provisioning = requireProvisioning(session.release);
  const now = session.now().getTime();
  const stores = storesOf(session);
  const secrets = stores.secrets.nodes;
  if (provisioning.operatorSecrets.length > 0) await refuseMissingSecrets(stores);
  const operators = await openAllowedOperatorSecrets(stores.secrets);
  if (operators !== undefined && isSettled(await readSecretsNote(stores.records))) {
    const existing = await listClusterInstances(stores.ec2, stores.id);
    const machines = existing.length === 0 ? 'none' : 'running';
    const part = { operators, access: access ?? 'open', machines } as const;
    await provisioning.ensureSecrets(secrets, description, now, part);
    return;
  }
  // Refuses to create a cluster with authentication if the caller cannot store operator-only secrets, because it would allow anonymous
  // access. An existing cluster works without them.
  if (operators === undefined && access === 'tokens' && (await secrets.list()).length === 0) {
    const because = `You may not write below ${secrets.path}-access, where the keys and passwords of a new cluster are kept.`;
    throw CommandFailed.of('secrets-access-denied', 1, because, session.hints.other('policy'));
  }
  await provisioning.ensureSecrets(secrets, description, now);
}

/** Restores a lost secret that commands need to query the members, which would otherwise all appear unreachable. Does nothing if none is lost. */
export async function restoreSecrets(
  session: CommandSession,
  description: ClusterDescription,
): Promise<void> {
  if ((await listLostSecrets(session)).length > 0) await ensureSecrets(session, description);
}

/**
 * Refuses a plan if a secret that is needed to query the members is lost, because they would all appear unreachable. Changes nothing.
 * @throws {CommandFailed} (4) with the service's own remedy, or with the command that generates the secret again.
 */
export async function refuseLostSecrets(
  session: AccountSession,
  description: ClusterDescription,
): Promise<void> {
  if ((await listLostSecrets(session)).length === 0) return;
  // Parameter Store's listing may lag behind a secret that was just stored again.
  await sleep(secretLagMs);
  const lost = await listLostSecrets(session);
  if (lost.length === 0) return;
  const { release, hints } = session;
  const stores = storesOf(session);
  const secrets = stores.secrets.nodes;
  await refuseMissingSecrets(stores);
  // The service rejects this dry run if it cannot generate a lost secret again.
  await requireProvisioning(release).ensureSecrets(
    ignoreWrites(secrets),
    description,
    session.now().getTime(),
  );
  const because = `${describeLostSecrets(session, lost)} A repair stores the missing secrets again.`;
  throw CommandFailed.of('secret-missing', 4, because, hints.by(description.release, 'create'));
}

/** The advice if a lost secret keeps the members from being queried, otherwise null. */
export async function adviseLostSecrets(session: AccountSession): Promise<Omit<RepairAdvice, 'out'> | null> {
  // A caller that may not list the secrets still gets the rest of the status.
  const lost = await listLostSecrets(session).catch(() => []);
  if (lost.length === 0) return null;
  return {
    problems: [`${describeLostSecrets(session, lost)} The next command says how to store them again.`],
    next: session.hints.other('plan'),
    cure: 'in-place',
    comesFirst: true,
  };
}

function describeLostSecrets(session: AccountSession, lost: readonly string[]): string {
  const { path } = secretsOf(session).nodes;
  return `Moult cannot query the members, because these secrets are missing below ${path}: ${lost.join(', ')}.`;
}

async function listLostSecrets(session: AccountSession): Promise<readonly string[]> {
  const { operatorSecrets } = requireProvisioning(session.release);
  if (operatorSecrets.length === 0) return [];
  const present = await secretsOf(session).nodes.list();
  return operatorSecrets.filter((name) => !present.includes(name));
}

function ignoreWrites(store: SecretStore): SecretStore {
  const ignore = (): Promise<void> => Promise.resolve();
  return {
    path: store.path,
    list: () => store.list(),
    read: (names) => store.read(names),
    ensure: async (name) => ((await store.list()).includes(name) ? 'found' : 'created'),
    replace: ignore,
    delete: ignore,
    deleteAll: ignore,
  };
}

/**
 * Refuses to continue if all secrets are missing while instances run. Safety rule: running nodes would reject regenerated secrets, and load
 * them at their next start.
 */
async function refuseMissingSecrets({ id, ec2, secrets: { nodes: secrets } }: ClusterStores): Promise<void> {
  if ((await secrets.list()).length > 0) return;
  const machines = await listClusterInstances(ec2, id);
  if (machines.length === 0) return;
  throw CommandFailed.of(
    'secret-missing',
    4,
    `All secrets below ${secrets.path} are missing, but running instances use them. Each instance has a copy in /run/*/secrets: restore them from there.`,
  );
}
