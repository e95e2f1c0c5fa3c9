import { type Owner, ownerState, ownerText, parseOwner, thisProcess } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { tagKeys } from '../build/tags.js';
import { fakeEc2 } from '../testing/fake-ec2.js';
import type { Leftover } from './leftovers.js';
import { judge, sweep } from './sweep.js';

const here = thisProcess();
const now = new Date('2030-01-01T12:00:00Z');
const world = { build: 'consul-v1', here, now };
const later = '2030-01-01T13:00:00Z';
const earlier = '2030-01-01T11:00:00Z';

const marked = (
  owner: Owner,
  more: Partial<Leftover> & { expires?: string; status?: string } = {},
): Leftover => ({
  kind: more.kind ?? 'instance',
  id: 'i-0123',
  tags: {
    [tagKeys.build]: more.tags?.[tagKeys.build] ?? 'consul-v1',
    [tagKeys.buildOwner]: ownerText(owner),
    [tagKeys.buildExpires]: more.expires ?? later,
    ...(more.status === undefined ? {} : { [tagKeys.status]: more.status }),
  },
});

test('resources of a dead process on this host are removed immediately', () => {
  expect(judge(marked({ ...here, started: '1' }), world)).toEqual({ kind: 'remove' });
  expect(judge(marked({ ...here, boot: 'an earlier boot' }), world)).toEqual({ kind: 'remove' });
});

test('a running build of the same definition blocks this one, and other running builds are left alone', () => {
  expect(judge(marked(here), world).kind).toBe('busy');
  expect(judge(marked(here, { tags: { [tagKeys.build]: 'consul-v2' } }), world)).toEqual({ kind: 'spare' });
});

test('resources from another host are removed only after they expire', () => {
  const elsewhere = { ...here, host: 'elsewhere' };
  expect(judge(marked(elsewhere), world).kind).toBe('busy');
  expect(judge(marked(elsewhere, { expires: earlier }), world)).toEqual({ kind: 'remove' });
});

// Safety rule: two hosts may have the same name, and one must not remove the resources of the other's running build.
test('a host of the same name that is another machine is another host', () => {
  const namesake = { ...here, machine: 'feedfacefeedface', boot: 'another boot' };
  expect(judge(marked(namesake), world).kind).toBe('busy');
  expect(judge(marked(namesake, { expires: earlier }), world)).toEqual({ kind: 'remove' });
});

test('without a machine id, another boot id is inconclusive, but a process of this boot is still checked', () => {
  const nameless = { ...here, machine: '' };
  const there = { ...world, here: nameless };
  expect(judge(marked({ ...nameless, boot: 'another boot' }), there).kind).toBe('busy');
  expect(judge(marked({ ...nameless, started: '1' }), there)).toEqual({ kind: 'remove' });
  expect(ownerState({ ...nameless, boot: '' }, { ...nameless, boot: '' })).toBe('unknown');
});

test('resources of a running process on this host are kept even after they expire', () => {
  expect(judge(marked(here, { expires: earlier }), world).kind).toBe('busy');
});

test('a tested image only loses its build tags, but a candidate is removed', () => {
  const dead = { ...here, started: '1' };
  expect(judge(marked(dead, { kind: 'image', status: 'tested' }), world)).toEqual({ kind: 'unmark' });
  expect(judge(marked(dead, { kind: 'snapshot', status: 'released' }), world)).toEqual({ kind: 'unmark' });
  // A published image of a running build is left alone and does not block another build, because its own build is about to remove the build
  // tags.
  expect(judge(marked(here, { kind: 'image', status: 'tested' }), world)).toEqual({ kind: 'spare' });
  expect(judge(marked(dead, { kind: 'image', status: 'candidate' }), world)).toEqual({ kind: 'remove' });
});

test('an owner is read back from its tag as it was written', () => {
  expect(parseOwner(ownerText(here))).toEqual(here);
  expect(parseOwner('debian,a-boot,7,1')).toBeUndefined();
  expect(parseOwner('somebody')).toBeUndefined();
});

test('a running build stops the sweep, unless it is to be ignored', async () => {
  const Tags = Object.entries(marked(here).tags).map(([Key, Value]) => ({ Key, Value }));
  const { ec2 } = fakeEc2(() => ({ KeyPairs: [{ KeyName: 'key', Tags }] }));
  const watch = (): void => undefined;
  await expect(sweep(ec2, world, { watch })).rejects.toThrow('consul-v1');
  await expect(sweep(ec2, world, { watch, ignoreRunningBuilds: true })).resolves.toBeUndefined();
});
