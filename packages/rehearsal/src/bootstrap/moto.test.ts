// @module-tag programs
import { existsSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { motoImage, testedMoto } from '@moult/local-cloud/internal/moto';
import { expect, test } from 'vitest';
import { probeMoto } from './moto.js';
import type { Machine } from './probe.js';
import { type FakePath, createFakePath } from './test-support/fake-path.js';
import { install } from './test-support/install.js';
import { machine } from './test-support/machine.js';

// The soak's part `hosts` installs the real moto. Here, a fake Python answers the version query and serves in its place.
const serve = `exec ${process.execPath} -e "require('http').createServer((_, to) => to.end()).listen($6, '127.0.0.1')"`;
const cat = 'exec /bin/cat';

/** A Python whose moto has this version. A virtual environment gets the tested version, and runs `pip` for its installation. */
function fakePython(version: string, { server = serve, pip = ':' } = {}): string {
  return `case "$0 $2" in
    */moto-*metadata*) echo ${testedMoto} ;;
    *metadata*) echo ${version} ;;
    */moto-*3\\ moto.server) ${serve} ;;
    *3\\ moto.server) ${server} ;;
    *3\\ venv) /bin/mkdir -p "$3/bin"; /bin/cp "$0" "$3/bin" ;;
    *3\\ pip) ${pip} ;;
  esac`;
}

const at = ({ path }: FakePath, changes: Partial<Machine> = {}): Machine =>
  machine({ offline: false, stateDir: path, env: { HOME: path, PATH: path }, ...changes });

test('the requirements pin the tested moto and every other package, by version and by hash', async () => {
  const text = await readFile(join(import.meta.dirname, 'moto-requirements.txt'), 'utf8');
  const lines = text
    .replaceAll(/ \\\n +/g, ' ')
    .split('\n')
    .filter((line) => /^[^#]/.test(line));
  expect(lines.map((line) => line.split(' ')[0])).toContain(`moto==${testedMoto}`);
  const pinned = /^[\w-]+==[\w.]+( ; .*?)?( --hash=sha256:[0-9a-f]{64})+$/;
  expect(lines.filter((line) => !pinned.test(line))).toEqual([]);
});

test('a suitable moto is used, and is started once a day rather than on every run', async () => {
  await using bin = await createFakePath({ cat, python3: fakePython(testedMoto) });
  const first = await probeMoto(at(bin));
  if (first.kind !== 'found') throw new Error(`it is ${first.kind}`);
  for (const [file, text] of Object.entries(first.files ?? {})) await writeFile(file, text);
  await writeFile(join(bin.path, 'python3'), `#!/bin/sh\n${fakePython(testedMoto, { server: 'exit 1' })}`);
  const after = async (ms: number) => (await probeMoto(at(bin, { now: machine().now + ms }))).kind;
  const day = 24 * 3600 * 1000;
  expect([await after(day - 1), await after(day), await after(-1)]).toEqual([
    'found',
    'installable',
    'installable',
  ]);
  await writeFile(join(bin.path, 'moto_server'), '#!/bin/sh\nexit 1', { mode: 0o755 });
  expect(await after(0)).toBe('installable');
});

test.each([
  ['is Debian 13’s version', fakePython('5.1.1')],
  ['is newer than the tested one', fakePython('6.0.0')],
  ['cannot start', fakePython(testedMoto, { server: 'exit 1' })],
])('if the host’s moto %s, a virtual environment takes its place', async (_, python3) => {
  await using bin = await createFakePath({ cat, python3 });
  expect(await probeMoto(at(bin, { offline: true }))).toMatchObject({ kind: 'missing' });
  const probe = await probeMoto(at(bin));
  expect(existsSync(join(bin.path, '.cache'))).toBe(false);
  const { detail } = await install(probe);
  expect(detail).toContain(join(bin.path, `.cache/moult/moto-${testedMoto}/bin/python3`));
  expect(await probeMoto(at(bin, { offline: true }))).toMatchObject({ kind: 'found', detail });
});

test('pip is told to refuse a file without a pinned hash', async () => {
  const python3 = fakePython('5.1.1', { pip: 'case $* in *--require-hashes*) ;; *) exit 1 ;; esac' });
  await using bin = await createFakePath({ cat, python3 });
  expect(await install(await probeMoto(at(bin)))).toMatchObject({ kind: 'found' });
});

test('a failed installation leaves no environment behind', async () => {
  const python3 = fakePython('5.1.1', { pip: 'echo no route >&2; exit 1' });
  await using bin = await createFakePath({ cat, python3 });
  await expect(install(await probeMoto(at(bin)))).rejects.toThrow('no route');
  expect(await readdir(join(bin.path, '.cache/moult'))).toEqual([]);
});

test('without a suitable Python, a rehearsal pulls the image, and the tests say what they need', async () => {
  await using bin = await createFakePath({ python3: 'exit 1', docker: 'exit 1' });
  const host = at(bin, { distributions: ['rhel'] });
  await expect(install(await probeMoto(host))).rejects.toThrow(new RegExp(`docker pull .*${motoImage}`));
  await expect(install(await probeMoto(host, { needsPython: true }))).rejects.toThrow('Python 3.10');
});
