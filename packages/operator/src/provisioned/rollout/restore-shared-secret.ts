import { listClusterInstances } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed, type SharedSecret } from '@moult/service';
import { openObservedCluster } from './open-run.js';
import {
  clusterId,
  secretsOf,
  recordsOf,
  type CommandSession,
  type ClusterSession,
} from '../session/cluster-session.js';
import { isSettled, readSecretsNote } from '../../state/secrets-note.js';
import { withClusterLease } from '../stack/with-cluster-lease.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import { formatAwsCommand } from '../../messages/aws-command.js';

/**
 * Restores the cluster's shared secret (such as Consul's gossip key) from the members if the stored one is missing or differs. Members keep
 * it with their data and ignore a regenerated one. Safety rule: it is never regenerated while instances run, because they would reject the
 * next instance.
 * @throws {CommandFailed} (4) if it is missing and no member returns it.
 */
export async function restoreSharedSecret(
  from: CommandSession,
  description: ClusterDescription,
): Promise<void> {
  const { sharedSecret } = requireProvisioning(from.release);
  if (sharedSecret === undefined) return;
  if ((await listClusterInstances(from.clients.ec2Reads, clusterId(from))).length === 0) return;
  if ((await findSecretMismatch(from, description, sharedSecret)) === null) return;
  await withClusterLease(from, async ({ session }) => {
    // Compares the secret again under the lease, because a rotation may have started or finished meanwhile.
    const wrong = await findSecretMismatch(session, description, sharedSecret);
    if (wrong === null) return;
    const secrets = secretsOf(session).nodes;
    await secrets.replace(sharedSecret.name, wrong.members);
    const was = wrong.stored === 'gone' ? 'was missing' : 'was not the one that members use';
    session.say(`secrets: ${secrets.path}/${sharedSecret.name} ${was}, and was restored from the members`);
  });
}

/** The members' secret if the stored one is missing or differs. Null if there is nothing to do, or the stored one cannot be verified. */
async function findSecretMismatch(
  session: ClusterSession,
  description: ClusterDescription,
  sharedSecret: SharedSecret,
): Promise<{ readonly stored: 'gone' | 'another'; readonly members: string } | null> {
  const { name } = sharedSecret;
  const secrets = secretsOf(session).nodes;
  const isStored = (await secrets.list()).includes(name);
  // A mismatch is expected during a rotation, because the next secret is stored before members use it.
  if (isStored && !isSettled(await readSecretsNote(recordsOf(session)))) return null;
  await using opened = await openObservedCluster(session, description);
  const answer = await sharedSecret.ask(opened.reach);
  if (answer.kind === 'not-told') {
    if (isStored) return null;
    throw secretUnavailableError(sharedSecret, secrets.path, answer.because, description);
  }
  if (!isStored) return { stored: 'gone', members: answer.value };
  const stored = (await secrets.read([name])).get(name);
  return stored === answer.value ? null : { stored: 'another', members: answer.value };
}

function secretUnavailableError(
  { name, byHand }: SharedSecret,
  path: string,
  because: string,
  description: ClusterDescription,
): CommandFailed {
  return CommandFailed.of(
    'secret-missing',
    4,
    `${path}/${name} is missing in SSM, and it cannot be read from the running machines that use it (${because}). Run "${byHand}" on one of these machines, write the result to the file ${name}, and store it again.`,
    formatAwsCommand(
      description.region,
      `ssm put-parameter --type SecureString --name ${path}/${name} --value file://${name}`,
    ),
  );
}
