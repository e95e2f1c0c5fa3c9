// @module-tag programs
import { chmodSync, renameSync, symlinkSync, truncateSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { ScriptMachine } from '../../testing/script-machine.js';
import { AdoptedGuests } from '../guests.js';

vi.setConfig({ testTimeout: 60_000 });

const archive = 'disk/.moult-files';
const done = { kind: 'done' };
const refusal = { kind: 'refused', because: expect.stringMatching(/chown root .* resume/) as string };

/** A fake instance that carries `etc/kv/kv.conf`. */
function createMachine(): ScriptMachine {
  const machine = new ScriptMachine();
  machine.node = { ...machine.node, files: [machine.path('etc/kv/kv.conf')] };
  machine.write('etc/kv/kv.conf', 'node');
  return machine;
}

/** Replaces a program with one that runs `script` first. */
function wrapProgram(machine: ScriptMachine, name: string, script: string): void {
  machine.write(`tools/${name}`, `#!/bin/sh\n${script}\nPATH=\${PATH#*:} exec ${name} "$@"\n`, 0o755);
}

/** Boots a root volume whose user data gives the data volume to the service's user. */
function bootWithChown(machine: ScriptMachine, root = 'vol-new'): void {
  machine.replaceRoot(root);
  wrapProgram(machine, 'stat', '[ "$3" != %u:%a ] || exec echo 54321:600');
}

function forgeArchive(machine: ScriptMachine, name = archive): void {
  machine.write(name, `vol-old\nf:root:root:644:${btoa('forged')}:${machine.path('etc/planted')}\n`, 0o600);
}

test('an archive that user data has given to the service is restored', async () => {
  using machine = createMachine();
  expect(await machine.act('stopService')).toEqual({ kind: 'done', result: {} });
  expect(machine.read('mounted')).toBeNull();
  bootWithChown(machine);
  expect(await machine.act('mount')).toMatchObject(done);
  expect(machine.read('etc/kv/kv.conf')).toBe('node');
});

test("the service's archive is refused on a new root volume", async () => {
  using machine = createMachine();
  await machine.act('stopService');
  forgeArchive(machine);
  bootWithChown(machine);
  expect(await machine.act('mount')).toMatchObject(refusal);
  expect(await machine.act('stopService')).toMatchObject(refusal);
  expect(machine.read('etc/planted')).toBeNull();
});

test.each<[string, (machine: ScriptMachine) => void]>([
  ['a log of root', (machine) => chmodSync(machine.path(archive), 0o644)],
  ['a huge file', (machine) => truncateSync(machine.path(archive), 33 * 2 ** 20)],
  [
    'a link to a private file of root',
    (machine) => {
      renameSync(machine.path(archive), machine.path('disk/other'));
      symlinkSync('other', machine.path(archive));
    },
  ],
])('%s is refused as an archive', async (_, change) => {
  using machine = createMachine();
  await machine.act('stopService');
  forgeArchive(machine);
  change(machine);
  machine.replaceRoot('vol-new');
  expect(await machine.act('mount')).toMatchObject(refusal);
  expect(machine.read('etc/planted')).toBeNull();
});

test('an archive that is replaced after its check is not unpacked', async () => {
  using machine = createMachine();
  await machine.act('stopService');
  bootWithChown(machine);
  forgeArchive(machine, 'forged');
  machine.write('on-stop/kv', `cat forged >${archive}`);
  expect(await machine.act('mount')).toMatchObject(done);
  expect([machine.read('etc/kv/kv.conf'), machine.read('etc/planted')]).toEqual(['node', null]);
});

test('the digest is not that of an archive that was replaced during the stop', async () => {
  using machine = createMachine();
  forgeArchive(machine, 'forged');
  wrapProgram(machine, 'mv', `cat ${machine.path('forged')} >"$2"`);
  await machine.act('stopService');
  bootWithChown(machine);
  expect(await machine.act('mount')).toMatchObject(refusal);
});

test('the volume stays mounted until the digest is recorded', async () => {
  using machine = createMachine();
  machine.bucket.loseAnswers = 1;
  expect(await machine.act('stopService')).toMatchObject({ kind: 'again' });
  expect(machine.read('mounted')).toBe('');
});

test('a stop whose response was lost leaves the volume mounted, and its repetition records the digest', async () => {
  using machine = createMachine();
  const { parts } = machine;
  const session = await parts.sshPool.open('i-1', 1_000);
  const exec = session.exec.bind(session);
  session.exec = (...words) => exec(...words).then(() => Promise.reject(new Error('connection lost')));
  const effect = { kind: 'stop-service', instance: 'i-1', volume: 'vol-1', root: 'vol-old' } as const;
  const lost = await new AdoptedGuests(parts).stopService(effect, { notAfter: Infinity } as never);
  expect([lost.kind, machine.read('mounted')]).toEqual(['unknown', '']);
  // The second repetition finds the volume unmounted, and must keep the record.
  for (const _ of [1, 2]) expect(await machine.act('stopService')).toMatchObject(done);
  bootWithChown(machine);
  expect(await machine.act('mount')).toMatchObject(done);
});

test("an abort to the old root volume deletes the service's archive without unpacking it", async () => {
  using machine = createMachine();
  await machine.act('stopService');
  forgeArchive(machine);
  bootWithChown(machine, 'vol-old');
  expect(await machine.act('mount')).toMatchObject(done);
  expect([machine.read(archive), machine.read('etc/planted')]).toEqual([null, null]);
});

test.each([
  ['had', 'changed'],
  ['never got', 'node'],
])('a rollback from a root volume that %s the files restores the last archive', async (_, text) => {
  using machine = createMachine();
  await machine.act('stopService');
  bootWithChown(machine);
  if (text === 'changed') await machine.act('mount');
  machine.write('etc/kv/kv.conf', 'changed');
  expect(await machine.act('stopService')).toMatchObject(done);
  bootWithChown(machine, 'vol-from-snapshot');
  expect(await machine.act('mount')).toMatchObject(done);
  expect(machine.read('etc/kv/kv.conf')).toBe(text);
});

test('after the stop of a released version, which records no digest, the archive must belong to root', async () => {
  using machine = createMachine();
  await machine.act('stopService');
  machine.bucket.objects.clear();
  bootWithChown(machine);
  expect(await machine.act('mount')).toMatchObject(refusal);
  wrapProgram(machine, 'stat', '');
  expect(await machine.act('mount')).toMatchObject(done);
  expect(machine.read('etc/kv/kv.conf')).toBe('node');
});
