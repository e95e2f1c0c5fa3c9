import { requireCapability, CommandFailed } from '@moult/service';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { newClients } from '@moult/aws';
import { readCallerIdentity, closeClients } from '@moult/aws/internal';
import { describeRefusal } from '@moult/rolling-upgrade';
import { CommandStopped } from '../../messages/outcome.js';
import { chooseImage } from '../../provisioned/session/choose-image.js';
import { credentialsFailed } from '../../account/open-account.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import type { DesiredDeployment } from '../../provisioned/release/desired-deployment.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { adviseIntermediateVersion } from '../../provisioned/rollout/intermediate-version.js';
import { type ClusterValues, clusterValues, emptyObservation } from '../../rollout/members.js';
import { asVariables, installRelease } from './previous-release.js';
import { runInThrowaway, type ThrowawayOptions } from '../test-create/run.js';
import type { Throwaway } from '../rehearse/throwaway.js';
import { type RetryControl, readWithRetry, writeWithRetry } from '../../provisioned/rollout/trial-value.js';
import { upgrade } from '../../provisioned/rollout/operate.js';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';

/** Values that are written before the upgrade and read on every member afterwards. */
const values: ReadonlyMap<string, string> = new Map(
  Array.from({ length: 100 }, (_, at) => [`moult/test-upgrade/${String(at)}`, `value ${String(at)}`]),
);

/**
 * Upgrades a throwaway environment created by the previous release. That release is installed as published, with its own dependencies, so the test
 * covers what users have.
 */
export async function runInAccount(parts: SessionOptions, options: ThrowawayOptions): Promise<void> {
  const { previous, name } = parts.release;
  if (previous === undefined)
    throw CommandFailed.of(
      'first-release',
      1,
      `${name} is the first release: there is nothing to upgrade from.`,
    );
  requireCapability(parts.release.service, 'keyValue');
  await refuseUnsupportedVersions(parts, previous);
  await using installed = await installRelease(previous, (line) => parts.say(`  ${previous.name}: ${line}`));
  parts.say(`installed ${installed.what}`);
  await runInThrowaway(parts, options, async (throwaway) => {
    const { session } = throwaway;
    const code = await createBy((command, env) => installed.run(command, env, parts.interrupts), throwaway);
    if (parts.interrupts.readStopRequest() !== 'none') {
      throw new CommandStopped('interrupted', { lines: [], reasons: ['interrupted'] });
    }
    if (code !== 0)
      throw CommandFailed.of(
        'previous-release-failed',
        3,
        `${installed.what} did not create the cluster (exit code ${String(code)}).`,
      );
    await withMembers(session, (members, polling) => writeWithRetry(members, values, polling));
    session.say(`${String(values.size)} values written`);
    await upgrade(session);
    const missing = await withMembers(session, (members, clock) => readWithRetry(members, values, clock));
    if (missing.length > 0)
      throw CommandFailed.of('values-lost', 3, `Lost in the upgrade: ${missing.join(', ')}.`);
    session.say(`${String(values.size)} values were verified on every member`);
  });
}

/** Refuses an unsupported version path between the two images before a cluster costs money. */
async function refuseUnsupportedVersions(parts: SessionOptions, previous: DesiredDeployment): Promise<void> {
  const { cloud, config, release, hints } = parts;
  const clients = newClients(cloud.client);
  try {
    await readCallerIdentity(clients.sts).catch((error: unknown) => {
      throw credentialsFailed(error, cloud);
    });
    const named = config.imageId === undefined || config.imageId === 'by-name' ? null : config.imageId;
    const [before, after] = await Promise.all([
      chooseImage(clients.ec2Reads, previous, null, hints),
      chooseImage(clients.ec2Reads, release, named, hints),
    ]);
    const to = after.convertsFrom ?? after.serviceVersion;
    refuseStep({ release, previous, from: before.serviceVersion, to, hints });
  } finally {
    closeClients(clients);
  }
}

/**
 * Checks that the service can upgrade between two versions in one step.
 * @throws {CommandFailed} (4) if it cannot.
 */
function refuseStep({
  release,
  previous,
  from,
  to,
  hints,
}: Pick<SessionOptions, 'release' | 'hints'> & {
  readonly previous: Pick<DesiredDeployment, 'name' | 'image'>;
  readonly from: string;
  readonly to: string;
}): void {
  const { service } = release;
  const ruling = service.rules(emptyObservation, to).versionPath(from, to, []);
  if (ruling.kind === 'allowed') return;
  const node = `A new cluster of ${previous.name}`;
  const refusal = { ...ruling, kind: 'version-path', node, from, to } as const;
  const version = adviseIntermediateVersion({ release, hints }, [refusal], previous.name);
  if (version !== null)
    throw CommandFailed.of(refusal.kind, 4, [describeRefusal(refusal), version.sentence], version.next);
  throw CommandFailed.of(
    refusal.kind,
    4,
    [
      describeRefusal(refusal),
      `Build the image ${previous.image.name} ${previous.image.version} with a version of ${service.name} that can be upgraded to ${to}, then test the upgrade again.`,
    ],
    hints.build?.(previous.image),
  );
}

/** Runs the previous release's `create` with the same SSH key. The key is passed as a file, to keep it out of the environment. */
async function createBy(
  run: (command: string, env: Readonly<Record<string, string>>) => Promise<number>,
  { session, login }: Throwaway,
): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-key-'));
  try {
    const identity = join(folder, 'key');
    await writeFile(identity, login.privateKey, { mode: 0o600 });
    const { lifetime, cloud, config } = session;
    const expires = lifetime.kind === 'throwaway' ? { MOULT_EXPIRES: lifetime.expires } : {};
    // Clears `MOULT_IMAGE_ID`, because an explicit image id is meant for the new release and not the previous one.
    const variables = { ...asVariables(config), MOULT_IMAGE_ID: '' };
    const env = { ...cloud.env, ...variables, ...expires, MOULT_IDENTITY_FILE: identity };
    return await run('create', { ...env, MOULT_HOME: join(folder, 'home') });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function withMembers<Value>(
  session: ClusterSession,
  work: (members: ClusterValues, polling: RetryControl) => Promise<Value>,
): Promise<Value> {
  const { situation, stack } = await readProvisioned(session);
  if (stack === null) throw new Error(`there are no members: ${situation.kind}`);
  await using opened = await openObservedCluster(session, stack);
  const polling = { clock: opened.observationPorts.clock, stop: session.interrupts.first };
  return await work(clusterValues(session.release.service, opened.reach), polling);
}
