import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { copyFile, cp, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { shippedDescriptions, writeBundle } from '../bundle/bundle.js';
import { ensureBaseImage } from './base.js';
import { buildOn, createScratchFolder } from './build-on.js';
import { inspectImage } from './docker.js';
import { digestFolder } from './layer.js';
import type { ReleaseImage } from './releases.js';
import { writeTerraform } from './terraform-part.js';

const root = resolve(import.meta.dirname, '../../..');

/** The labels that describe an image's contents. */
const labels = {
  version: 'org.opencontainers.image.version',
  commit: 'org.opencontainers.image.revision',
  licences: 'org.opencontainers.image.licenses',
  previous: 'moult.previous',
  release: 'moult.digest.release',
  terraform: 'moult.digest.terraform',
} as const;

/** Builds the container image of a release, and returns its id. `env` is passed to `ensureBaseImage`. */
export async function buildImage(
  { tag, project, manifests, images, previous }: ReleaseImage,
  env: Readonly<Record<string, string | undefined>>,
): Promise<string> {
  const tools = await buildToolsImage(env);
  await using files = await createScratchFolder('release');
  const folder = join(files.path, 'opt/moult/release');
  const main = `${project}/src/main`;
  await writeBundle(folder, {
    programs: programsOf(main, images),
    files: releaseFiles(images),
    manifests: images.length === 0 ? manifests : [...manifests, 'packages/moult'],
  });
  await copyFile(join(import.meta.dirname, 'start.sh'), join(files.path, 'opt/moult/start'));
  // Users without a clone copy the `run` script out of the image.
  await copyFile(join(root, 'infra/run'), join(files.path, 'opt/moult/run'));
  const manifest = await readFile(join(root, project, 'package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { version: string };
  const said = {
    [labels.version]: version,
    [labels.commit]: await commit(),
    // Terraform is under the Business Source License, whose text is in the image.
    [labels.licences]: 'Apache-2.0 AND BUSL-1.1 AND MIT AND MPL-2.0',
    [labels.release]: await digestFolder(folder),
    [labels.terraform]: tools.digest,
    ...(previous === null ? {} : { [labels.previous]: previous }),
  };
  await buildOn(tools.tag, {
    tag,
    files: files.path,
    lines: [
      ...Object.entries(said).map(([name, value]) => `LABEL ${name}=${JSON.stringify(value)}`),
      `ENTRYPOINT ${JSON.stringify(['/opt/moult/start', `/opt/moult/release/${main}.js`])}`,
    ],
  });
  return (await inspectImage(tag, '{{.Id}}')) ?? '';
}

/** The patterns of the files that a release's container needs besides its programs, given the machine images that it can build. Pure. */
export function releaseFiles(images: readonly string[]): readonly string[] {
  return ['LICENSE', shippedDescriptions, ...images.flatMap(filesOf)];
}

/** The patterns of the files that a machine image's definition uses: its checksums, its service's files, and those shared by all nodes. Pure. */
function filesOf(image: string): readonly string[] {
  const [service = ''] = image.split('/');
  return [`images/{guest,${service}}/{node,recipe}/**/*`, `images/${image}/sources.lock.json`, '!**/*.ts'];
}

/** The bundle's entry points by path: the release, and the builder and definitions of its machine images. Pure. */
function programsOf(main: string, images: readonly string[]): Readonly<Record<string, string>> {
  const builder = ['packages/moult/src/main', 'packages/cli/src/embedded-main'];
  const definitions = images.map((image) => `images/${image}/image`);
  const modules = images.length === 0 ? [main] : [main, ...builder, ...definitions];
  return {
    ...Object.fromEntries(modules.map((one) => [one, `${one}.ts`])),
    'packages/aws/dist/calls/login-process': 'packages/aws/src/calls/login-process.ts',
  };
}

/** Builds the image with Node.js, Terraform and its provider. All releases share these layers, which are most of their size. */
async function buildToolsImage(
  env: Readonly<Record<string, string | undefined>>,
): Promise<{ readonly tag: string; readonly digest: string }> {
  const base = await ensureBaseImage(env);
  await using files = await createScratchFolder('tools');
  const folder = join(files.path, 'opt/moult/terraform');
  await writeTerraform(folder);
  await writeNode(files.path);
  const digest = await digestFolder(folder);
  const settings = {
    MOULT_TERRAFORM: '/opt/moult/terraform/terraform',
    MOULT_TF_CLI_CONFIG_FILE: '/opt/moult/terraform/terraform.rc',
    // The folder into which `infra/run` puts the previous release.
    MOULT_RELEASES: '/opt/moult/previous',
    // The command name that Moult prints in its hints. The `infra/run` script overrides it with the path by which it was called.
    MOULT_COMMAND: 'infra/run',
    NODE_NO_WARNINGS: '1',
  };
  const lines = [
    ...Object.entries(settings).map(([name, value]) => `ENV ${name}=${value}`),
    // This fails for a Node.js that needs libraries of its own distribution.
    'RUN node --version',
    // A working folder that any user can write, for a container without a mounted one.
    'RUN mkdir --mode=1777 /work && touch --date=@0 /work',
    'WORKDIR /work',
    'ENV HOME=/work',
    'USER 1000:1000',
  ];
  const from = [await inspectImage(base, '{{.Id}}'), await digestFolder(files.path), lines];
  const tag = `moult-tools:${createHash('sha256').update(JSON.stringify(from)).digest('hex').slice(0, 16)}`;
  if ((await inspectImage(tag, '{{.Id}}')) === null) await buildOn(base, { tag, files: files.path, lines });
  return { tag, digest };
}

/** Copies this host's Node.js into a root folder, because Debian's is too old. The installers of nodejs.org put its licence above `bin`. */
async function writeNode(into: string): Promise<void> {
  await cp(process.execPath, join(into, 'usr/local/bin/node'));
  const licence = resolve(process.execPath, '../../LICENSE');
  if (existsSync(licence)) await cp(licence, join(into, 'usr/local/share/doc/node/LICENSE'));
}

async function commit(): Promise<string> {
  const asked = await execa('git', ['describe', '--always', '--dirty', '--abbrev=40', '--exclude=*'], {
    cwd: root,
    reject: false,
  });
  return asked.failed ? 'unknown' : asked.stdout.trim();
}
