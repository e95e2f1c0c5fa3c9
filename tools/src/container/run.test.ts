// @module-tag programs
import { chmod, mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { documentedLine } from './testing/documented-line.js';

const run = resolve(import.meta.dirname, '../../../infra/run');

let folder: string;
let work: string;

/**
 * A fake docker client, which records its arguments and has the images listed in a file. Its registry has `there/infra:v1` and
 * `there/infra:v2`, and the label of infra:v2 names infra:v1 as its predecessor.
 */
const client = `#!/bin/sh
for last; do :; done
case $1 in
  image)
    [ ! -e "$FOLDER/silent" ] || { echo 'Cannot connect to the Docker daemon' >&2; exit 1; }
    grep -qx "$last" "$FOLDER/images" || { echo "Error: No such image: $last" >&2; exit 1; }
    case "$4 $last" in *previous*infra:v2) echo infra:v1 ;; *previous*) ;; *) echo sha256:1 ;; esac ;;
  pull)
    case $last in there/infra:v[12]) echo "$last" >>"$FOLDER/images" ;; *) echo 'manifest unknown' >&2; exit 1 ;; esac ;;
  create) echo container-1 ;;
  cp) mkdir "$3"; echo "$2" >"$3/from" ;;
  rm) ;;
  run) printf '%s\\n' "$@" >"$FOLDER/asked"; exit 3 ;;
esac
`;

/** The local images of all releases that these tests run. */
const images = ['infra:v1', 'infra:v2', 'infra-etcd-v2', 'infra-setup'];

beforeEach(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'moult-run-')));
  work = join(folder, 'my work');
  await mkdir(work);
  await mkdir(join(folder, 'home/.aws'), { recursive: true });
  await writeFile(join(folder, 'docker'), client);
  await chmod(join(folder, 'docker'), 0o755);
  await writeFile(join(folder, 'images'), `${images.join('\n')}\n`);
});
afterEach(() => rm(folder, { recursive: true }));

/** Runs `infra/run` in the working folder, and returns the recorded docker arguments. */
async function asked(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const end = await execa(run, args, {
    cwd: work,
    env: {
      PATH: `${folder}:${process.env['PATH'] ?? ''}`,
      FOLDER: folder,
      HOME: join(folder, 'home'),
      ...env,
    },
    extendEnv: false,
    reject: false,
  });
  const lines = await readFile(join(folder, 'asked'), 'utf8').catch(() => '');
  return { code: end.exitCode, said: end.stderr, lines: lines.trimEnd().split('\n') };
}

test.each([
  [['v1', 'create', '--nodes', '5'], 'infra:v1'],
  [['infra-v1', 'create', '--nodes', '5'], 'infra:v1'],
  [['etcd-v2', 'create', '--nodes', '5'], 'infra-etcd-v2'],
  [['setup', 'create', '--nodes', '5'], 'infra-setup'],
])("%s is a command of image %s, and its exit code is the command's", async (args, image) => {
  const { code, lines } = await asked(args);
  expect(lines.slice(-4)).toEqual([image, 'create', '--nodes', '5']);
  expect(code).toBe(3);
});

test('images from a registry use its prefix, and are pulled on first use', async () => {
  expect((await asked(['v2', 'plan'], { MOULT_IMAGES: 'there/' })).lines).toContain('there/infra:v2');
  expect(await readFile(join(folder, 'images'), 'utf8')).toContain('there/infra:v2\n');
});

// Docker would pull a missing image of that name from Docker Hub, where anyone could have published it.
test('a missing local image is not pulled, and the error says how to build it', async () => {
  await writeFile(join(folder, 'images'), '');
  for (const [release, project] of Object.entries({ v1: 'infra-v1', 'etcd-v1': 'infra-etcd-v1' })) {
    const { code, said, lines } = await asked([release, 'create']);
    expect(said).toContain(`next: npx nx run ${project}:artifact\n`.trimEnd());
    expect(lines).toEqual(['']);
    expect(code).toBe(1);
  }
});

test('an unreachable Docker Engine is not mistaken for a missing image', async () => {
  await writeFile(join(folder, 'silent'), '');
  const { code, said } = await asked(['v1', 'create']);
  expect(said).toBe('Cannot connect to the Docker daemon');
  expect(code).toBe(1);
});

test('credentials are passed by name, and unrelated or host-specific variables are not passed', async () => {
  const env = {
    ENV: 'prod',
    AWS_SECRET_ACCESS_KEY: 'very secret',
    https_proxy: 'http://proxy:3128',
    MOULT_TERRAFORM: '/usr/bin/terraform',
    TF_WORKSPACE: 'other',
    GITHUB_TOKEN: 'other',
  };
  const { lines } = await asked(['v1', 'create'], env);
  expect(lines.join('\n')).not.toMatch(/very secret|MOULT_TERRAFORM|TF_WORKSPACE|GITHUB_TOKEN/);
  expect(lines).toEqual(expect.arrayContaining(['ENV', 'AWS_SECRET_ACCESS_KEY', 'https_proxy']));
});

test('the working folder, keys and credentials are mounted at their host paths, each only once', async () => {
  const key = join(folder, 'key');
  await writeFile(key, '');
  const { lines } = await asked(['v1', 'create', '--identity-file', '../key'], { MOULT_IDENTITY_FILE: key });
  const mount = (path: string, how = ''): string => `type=bind,source=${path},target=${path}${how}`;
  expect(lines.filter((line) => line === mount(key, ',readonly'))).toHaveLength(1);
  expect(lines).toEqual(expect.arrayContaining([mount(work), mount(join(folder, 'home/.aws'))]));
  expect(lines[lines.indexOf('--user') + 1]).toBe(
    `${String(process.getuid?.())}:${String(process.getgid?.())}`,
  );
  // `infra/run` must not pass `--tty` to Docker, because this test runs it without a terminal.
  expect(lines).not.toContain('--tty');
});

test('test-upgrade starts from the previous release’s image, and requires it', async () => {
  await writeFile(join(folder, 'images'), 'infra:v2\n');
  const without = await asked(['v2', 'test-upgrade']);
  expect(without.said).toContain('next: npx nx run infra-v1:artifact');
  expect(without.lines).toEqual(['']);
  await writeFile(join(folder, 'images'), 'infra:v1\ninfra:v2\n');
  const { lines } = await asked(['v2', 'test-upgrade']);
  const previous = join(work, '.moult/previous');
  expect(lines).toContain(`type=bind,source=${previous},target=/opt/moult/previous,readonly`);
  expect(await readFile(join(previous, 'from'), 'utf8')).toBe('container-1:/opt/moult/release\n');
});

test('test-upgrade also works if neither image has been pulled yet', async () => {
  const { lines } = await asked(['v2', 'test-upgrade'], { MOULT_IMAGES: 'there/' });
  expect(lines.join('\n')).toContain('target=/opt/moult/previous,readonly');
  expect(await readFile(join(folder, 'images'), 'utf8')).toContain('there/infra:v2\nthere/infra:v1\n');
});

test('the image builder uses the same download cache as without a container', async () => {
  const { lines } = await asked(['v2', 'image', 'build', 'consul/v2']);
  const cache = join(folder, 'home/.cache');
  expect(lines).toContain(`type=bind,source=${cache}/moult,target=${cache}/moult`);
  expect(lines).toContain(`XDG_CACHE_HOME=${cache}`);
});

// These cases run `infra/run` in a pseudo-terminal from `script`, with and without a redirected stream, which no longer counts as a
// terminal.
test.each([
  ['', { own: ['--interactive', '--tty'] }],
  [' >out', { lent: '02' }],
  [' 2>out', { lent: '01' }],
  [' </dev/null', { lent: '12' }],
  [' </dev/null 2>out', { lent: '1' }],
])(
  'on a terminal with%s, the other streams are terminals in the container too',
  async (redirected, wanted) => {
    const line = `${run} v1 create${redirected}`;
    const env = {
      PATH: `${folder}:${process.env['PATH'] ?? ''}`,
      FOLDER: folder,
      HOME: join(folder, 'home'),
    };
    const options = { cwd: work, env, extendEnv: false, stdin: 'ignore', reject: false } as const;
    expect((await execa('script', ['-qec', line, '/dev/null'], options)).exitCode).toBe(3);
    const lines = (await readFile(join(folder, 'asked'), 'utf8')).split('\n');
    const lent = lines.find((one) => one.startsWith('MOULT_TERMINAL='))?.slice('MOULT_TERMINAL='.length);
    const own = lines.filter((one) => ['--interactive', '--tty'].includes(one));
    expect({ own, lent }).toEqual({ own: [], lent: undefined, ...wanted });
    expect(lines.some((one) => /source=\/dev\/pts\/\d+,target=\/run\/moult-terminal$/.test(one))).toBe(
      lent !== undefined,
    );
  },
);

test.each([
  ['', undefined],
  ['/run/user/1000/agent', '--volume=/run/user/1000/agent:/run/user/1000/agent'],
])('the line of the guide works with an SSH agent at "%s"', async (agent, volume) => {
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}`, FOLDER: folder, HOME: join(folder, 'home') };
  const options = {
    cwd: work,
    env: { ...env, SSH_AUTH_SOCK: agent },
    extendEnv: false,
    reject: false,
  } as const;
  expect((await execa('sh', ['-c', await documentedLine('status')], options)).exitCode).toBe(3);
  const lines = (await readFile(join(folder, 'asked'), 'utf8')).trimEnd().split('\n');
  expect(lines.filter((line) => line.startsWith('--volume='))).toEqual(volume === undefined ? [] : [volume]);
  expect(lines).not.toContain('');
  expect(lines).toEqual(
    expect.arrayContaining(['AWS_PROFILE', 'MOULT_IDENTITY_FILE', `${env.HOME}:${env.HOME}`]),
  );
  expect(lines.slice(-2)).toEqual(['infra:v1', 'status']);
});

test('without a release it prints its usage', async () => {
  const { code, said } = await asked([]);
  expect(said).toContain('ENV=prod infra/run v2 upgrade');
  expect(code).toBe(1);
});
