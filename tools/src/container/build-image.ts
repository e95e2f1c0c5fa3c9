import { createHash } from 'node:crypto';
import { copyFile, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { writeBundle } from '../bundle/bundle.js';
import { baseImage } from './base.js';
import { buildOn, scratchFolder } from './build-on.js';
import { inspected } from './docker.js';
import { digestOf } from './layer.js';
import type { ReleaseImage } from './releases.js';
import { writeTerraform } from './terraform-part.js';

const root = resolve(import.meta.dirname, '../../..');

/** Labels by which an image says what it is made of. */
const labels = {
  version: 'org.opencontainers.image.version',
  commit: 'org.opencontainers.image.revision',
  licences: 'org.opencontainers.image.licenses',
  previous: 'moult.previous',
  release: 'moult.digest.release',
  terraform: 'moult.digest.terraform',
} as const;

/** Makes the container image of a release, and answers with its id. `env` is that of `baseImage`. */
export async function buildImage(
  { tag, project, manifests, images, previous }: ReleaseImage,
  env: Readonly<Record<string, string | undefined>>,
): Promise<string> {
  const tools = await toolsImage(env);
  await using files = await scratchFolder('release');
  const folder = join(files.path, 'opt/moult/release');
  const main = `${project}/src/main`;
  await writeBundle(folder, {
    programs: programsOf(main, images),
    files: ['LICENSE', ...images.flatMap(filesOf)],
    manifests: images.length === 0 ? manifests : [...manifests, 'packages/moult'],
  });
  await copyFile(join(import.meta.dirname, 'start.sh'), join(files.path, 'opt/moult/start'));
  // Who has an image and no clone takes the script from there.
  await copyFile(join(root, 'infra/run'), join(files.path, 'opt/moult/run'));
  const manifest = await readFile(join(root, project, 'package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { version: string };
  const said = {
    [labels.version]: version,
    [labels.commit]: await commit(),
    // Terraform's is the Business Source License; its text is in the image.
    [labels.licences]: 'Apache-2.0 AND BUSL-1.1 AND MPL-2.0',
    [labels.release]: await digestOf(folder),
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
  return (await inspected(tag, '{{.Id}}')) ?? '';
}

/** What definitions of a machine image refer to: files of its service, and those that all nodes have. Pure. */
function filesOf(image: string): readonly string[] {
  const [service = ''] = image.split('/');
  return [`images/{guest,${service}}/{shared,edition}-*/**/*`, '!**/*.ts'];
}

/** Modules to start, by where they are looked for: the release, and what builds its machine images. Pure. */
function programsOf(main: string, images: readonly string[]): Readonly<Record<string, string>> {
  const builder = ['packages/moult/src/main', 'packages/cli/src/embedded-main'];
  const definitions = images.map((image) => `images/${image}/image`);
  const modules = images.length === 0 ? [main] : [main, ...builder, ...definitions];
  return {
    ...Object.fromEntries(modules.map((one) => [one, `${one}.ts`])),
    'packages/aws/dist/calls/login-process': 'packages/aws/src/calls/login-process.ts',
  };
}

/** What all releases have in common is one image, so that their layers are the same: it is most of their size. */
async function toolsImage(
  env: Readonly<Record<string, string | undefined>>,
): Promise<{ readonly tag: string; readonly digest: string }> {
  const base = await baseImage(env);
  await using files = await scratchFolder('tools');
  const folder = join(files.path, 'opt/moult/terraform');
  await writeTerraform(folder);
  const digest = await digestOf(folder);
  const settings = {
    MOULT_TERRAFORM: '/opt/moult/terraform/terraform',
    MOULT_TF_CLI_CONFIG_FILE: '/opt/moult/terraform/terraform.rc',
    // Where `infra/run` puts the release before.
    MOULT_RELEASES: '/opt/moult/previous',
    // Commands that it prints begin with this, unless the script says how it was typed.
    MOULT_COMMAND: 'infra/run',
    NODE_NO_WARNINGS: '1',
  };
  const lines = [
    ...Object.entries(settings).map(([name, value]) => `ENV ${name}=${value}`),
    // For a container without a mounted folder, whoever its user is.
    'RUN mkdir --mode=1777 /work && touch --date=@0 /work',
    'WORKDIR /work',
    'ENV HOME=/work',
    'USER 1000:1000',
  ];
  const from = [await inspected(base, '{{.Id}}'), digest, lines];
  const tag = `moult-tools:${createHash('sha256').update(JSON.stringify(from)).digest('hex').slice(0, 16)}`;
  if ((await inspected(tag, '{{.Id}}')) === null) await buildOn(base, { tag, files: files.path, lines });
  return { tag, digest };
}

async function commit(): Promise<string> {
  const asked = await execa('git', ['describe', '--always', '--dirty', '--abbrev=40', '--exclude=*'], {
    cwd: root,
    reject: false,
  });
  return asked.failed ? 'unknown' : asked.stdout.trim();
}
