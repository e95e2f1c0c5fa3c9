import { join, resolve } from 'node:path';
import { ignoreFolder, findNamedImage, thisProcess, variable } from '@moult/aws/internal';
import { build } from '@moult/image-builder';
import {
  buildDirectories,
  describeImage,
  createScriptDefinition,
  watchFor,
} from '@moult/image-builder/internal';
import { CommandFailed } from '@moult/service';
import { z } from 'zod';
import { selectCloud } from '../../account/cloud-for.js';
import type { DefinedInvocation } from '../../locate/defined-cluster.js';
import type { Frontend } from '../../messages/frontend.js';
import { readAccountId, openClients } from '../../account/open-account.js';
import { readSettings } from '../../account/command-setup.js';

const together = 'Use --base and --script together.';
const size = '--root-size must be a whole number of GiB, from 1 to 16384.';

const optionsSchema = z.object({
  base: z.string(together),
  script: z.string(together),
  name: z.string().default('custom'),
  user: z.string().optional(),
  rootSize: z.coerce.number(size).int(size).min(1, size).max(16_384, size).optional(),
  refresh: z.boolean().default(false),
  subnet: z.string().optional(),
  admit: z.string().optional(),
});

/**
 * Builds and boot-tests an image from a base image and an install script, or reuses an image with the same inputs. Returns its id.
 * @throws {CommandFailed} (1) for invalid options or an unknown base image.
 */
export async function buildFromScript(
  { options: given, environment }: Pick<DefinedInvocation, 'environment' | 'options'>,
  signal: AbortSignal,
  { say, screen }: Frontend,
): Promise<string> {
  const parsed = optionsSchema.safeParse(given);
  if (!parsed.success)
    throw CommandFailed.ofInput([...new Set(parsed.error.issues.map(({ message }) => message))]);
  const { base: named, script, name, user, rootSize: rootGiB, refresh, subnet, admit } = parsed.data;
  // Placeholders for settings that only clusters need.
  const fixed = { environment: 'build', cluster: 'build', keyPair: 'build' };
  const cloud = await selectCloud(
    (await readSettings({ options: given, environment, fixed })).config,
    environment,
  );
  if (cloud.notice !== undefined) say(cloud.notice);
  using clients = openClients(cloud);
  await readAccountId(clients, cloud);
  const found = await findNamedImage(clients, named).catch((error: unknown) => {
    if (!(error instanceof Error && error.name === 'ParameterNotFound')) throw error;
    return { kind: 'none', because: `The SSM parameter ${named} does not exist.` } as const;
  });
  if (found.kind === 'none') throw CommandFailed.of('image-not-found', 1, `--base: ${found.because}`);
  const base = (await describeImage(clients.ec2Reads, found.image.id)) ?? {};
  const loaded = await createScriptDefinition({ base, script, name, user, rootGiB });
  say(`base image: ${found.image.name}; login user: ${loaded.definition.user} (--user changes it)`);
  const home = resolve(variable(environment, 'MOULT_HOME') ?? '.moult');
  const logDir = join(home, 'logs');
  ignoreFolder(home, logDir);
  const { imageId, outcome } = await build(loaded, {
    // This client retries, and every call of a build is idempotent.
    ec2: clients.ec2Reads,
    mode: refresh ? 'force' : 'publish',
    watch: watchFor({ screen }, {}),
    cacheDir: buildDirectories(environment).cacheDir,
    logDir,
    subnetId: subnet,
    admit,
    keepOnFailure: false,
    signal,
    environment,
    owner: thisProcess(),
    now: () => new Date(),
  });
  say(outcome === 'found' ? `${imageId} is unchanged; --refresh builds it again` : `built ${imageId}`);
  return imageId;
}
