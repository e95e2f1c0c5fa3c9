import { join } from 'node:path';
import { expect, test } from 'vitest';
import { descriptionsIn } from './files.js';
import { inlineDescription, loadDescription, parseDescription } from './format/load.js';
import { checkRecorded } from './recorded.js';

const folder = join(import.meta.dirname, '../examples');
const natsFile = { name: 'nats', path: join(folder, 'nats.moult.yaml') };
const nats = await loadDescription(natsFile);
const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const [own = '', second = '', third = ''] = addresses;

/** The state of the first NATS member, with these answers changed. */
async function readState(changes: object) {
  const groups = [{ name: 'APP/orders', replicas: addresses, current: addresses }];
  const healthy = {
    server: reportRoutesTo(addresses),
    health: { status: 'ok' },
    streams: { status: 'ok' },
    groups,
    'marker.read': 'marker',
  };
  const answers = { [own]: { ...healthy, ...changes }, [second]: healthy, [third]: healthy };
  const { traces } = await checkRecorded(nats, answers);
  return traces.find(({ node }) => node === 'ip-10-0-0-1')?.state;
}

/** The fields of `/varz` that the description reads. */
function reportRoutesTo(reachable: readonly string[]): object {
  return {
    version: '2.9.10',
    connect_urls: reachable.map((address) => `${address}:4222`),
    cluster: { name: 'nats' },
    jetstream: { meta: { leader: own, cluster_size: 3 } },
  };
}

test.each(descriptionsIn(folder))('the example $name is valid, and can be rehearsed', async (file) => {
  expect((await loadDescription(file)).description).toMatchObject({ create: {}, workload: {} });
});

test('create.files takes its texts from files, which count in the digest', async () => {
  expect(nats.description.create?.files?.['client.py']).toContain('class Client');
  const inlined = await inlineDescription(natsFile);
  const parse = (text: string) => parseDescription(natsFile, Buffer.from(text));
  expect(parse(inlined).digest).toBe(nats.digest);
  expect(parse(inlined.replace('class Client', 'class Other')).digest).not.toBe(nats.digest);
});

test.each([
  ['client.py:', '../scripts/create.start:', 'must be a file name'],
  ['stopSignal: SIGUSR2', 'stopSignal: SIGKILL', 'create.stopSignal'],
])('a description with %s changed to %s is refused', async (from, to, message) => {
  const edited = (await inlineDescription(natsFile)).replace(from, to);
  expect(() => parseDescription(natsFile, Buffer.from(edited))).toThrow(message);
});

const notCurrent = [expect.stringMatching(/not current.*APP\/orders/)];

test.each([
  ['all replicas are current', addresses, [], []],
  ['another replica is behind', [own, second], notCurrent, []],
  ['its own replica is behind', [second, third], [], notCurrent],
])('NATS judges the stop and the return of a member when %s', async (_, current, safeToStop, caughtUp) => {
  const groups = [{ name: 'APP/orders', replicas: addresses, current }];
  expect(await readState({ groups })).toMatchObject({ problems: [], safeToStop, caughtUp });
});

test('a NATS stream without a leader blocks the stop', async () => {
  expect(await readState({ groups: [{ name: 'APP/orders', replicas: [], current: [] }] })).toMatchObject({
    safeToStop: [expect.stringMatching(/no leader.*APP\/orders/)],
  });
});

test('a NATS stream with two replicas has downtime', async () => {
  const groups = [{ name: 'APP/orders', replicas: [own, second], current: [own, second] }];
  expect(JSON.stringify(await readState({ groups }))).toMatch(/"downtime":\[[^\]]*APP\/orders/);
});

test.each([
  [[own, second], 0],
  [[own], 1],
])('a NATS leader that reports "ok" and reaches %j has %i problems', async (reachable, count) => {
  expect(await readState({ server: reportRoutesTo(reachable) })).toHaveProperty('problems.length', count);
});

test('during an election, a NATS member is unhealthy, but not unreachable', async () => {
  const server = { ...reportRoutesTo(addresses), jetstream: { meta: { cluster_size: 3 } } };
  expect(await readState({ server, health: { status: 'unavailable' } })).toMatchObject({
    kind: 'answered',
    problems: [{ kind: 'unknown' }],
  });
});
