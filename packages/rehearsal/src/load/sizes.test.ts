import { expect, test } from 'vitest';
import { substitute } from '../own/substitutions.js';
import { configOf } from '../request/config-of.js';
import { formatCommand, readRequest, type RehearsalRequest } from '../request/request.js';
import { loadRehearsal, rehearsalNames } from '../service/rehearsals.js';

function read(flags: Readonly<Record<string, string>>): RehearsalRequest {
  const result = readRequest(flags, { seed: 1, region: null });
  if (result.kind !== 'request') throw new Error(result.because.join(' '));
  return result.request;
}

test.for(rehearsalNames)(
  'the rehearsal %s gets the volumes of its heavy load, and only with it',
  { timeout: 60_000 },
  async (name) => {
    const [plain, heavy] = [read({ service: name }), read({ service: name, load: 'heavy' })];
    const service = await loadRehearsal(name, heavy);
    const volumeGiB = service.heavyLoad?.volumeGiB;
    expect(volumeGiB).toBeGreaterThan(1);
    expect(configOf(heavy, {}, service).dataVolumeGiB).toBe(volumeGiB);
    expect(configOf(plain, {}, await loadRehearsal(name, plain)).dataVolumeGiB).not.toBe(volumeGiB);
    expect(formatCommand(heavy)).toContain(' --load heavy ');
  },
);

test('only on the local cloud, a heavy load limits the cache of MongoDB', { timeout: 60_000 }, async () => {
  const key = 'storage.wiredTiger.engineConfig.cacheSizeGB';
  const local = await loadRehearsal('mongodb', read({ service: 'mongodb', load: 'heavy' }));
  expect([local.own?.from.service.settings, local.own?.to.service.settings]).toMatchObject([
    { [key]: 1 },
    { [key]: 1 },
  ]);
  const { own, heavyLoad } = await loadRehearsal(
    'mongodb',
    read({ service: 'mongodb', load: 'heavy', cloud: 'aws' }),
  );
  if (own === undefined) throw new Error('MongoDB is rehearsed from a definition');
  expect(own.to.service.settings).not.toHaveProperty([key]);
  expect(substitute(own.to, 'aws', heavyLoad).definition).toEqual(own.to);
  expect(substitute(own.to, 'local', heavyLoad).substitutions).toContainEqual(expect.stringContaining(key));
});
