import { breakNode } from '@moult/rolling-upgrade/simulator';
import { type OnlyCopy, requireCapability } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { SimulatedOperator } from '../../testing/simulated-operator.js';

const refused = { exitCode: 4, reasons: ['state-at-risk'] };
const toCopies = (...names: readonly string[]): readonly OnlyCopy[] =>
  names.map((name) => ({ name, what: `the topic ${name}` }));

/** Creates a cluster whose members report this about kv-2, and nothing about other nodes. */
function createCluster(reported: Error | readonly OnlyCopy[] = toCopies('solo', 'Solo')): SimulatedOperator {
  const operator = new SimulatedOperator();
  const { definition } = operator.service;
  const rebuild = {
    ...requireCapability(definition, 'rebuild'),
    listOnlyCopies: ({ node }: { node: { name: string } }) => {
      if (node.name !== 'kv-2') return Promise.resolve([]);
      return reported instanceof Error ? Promise.reject(reported) : Promise.resolve(reported);
    },
  };
  Object.assign(definition, { rebuild });
  return operator;
}

const readJournal = async (operator: SimulatedOperator) =>
  JSON.stringify((await operator.run('journal')).result);

test('a rebuild stops nothing until each loss is accepted by its exact name, which the journal records', async () => {
  const operator = createCluster();
  const { said, ...end } = await operator.run('replace kv-2 --rebuild');
  expect(end).toMatchObject(refused);
  expect(said).toMatch(/topic solo\.\n.*topic Solo\.\nTotal: 2\.\n.*--accept-loss solo,Solo\.$/);
  for (const names of ['solo', 'Solo', 'kv-2'])
    expect(await operator.run(`replace kv-2 --rebuild --accept-loss=${names}`)).toMatchObject(refused);
  expect([...operator.scenario.world.effects]).toEqual([]);

  expect(await operator.run('replace kv-2 --rebuild --accept-loss=solo,Solo')).toMatchObject({ exitCode: 0 });
  expect(await readJournal(operator)).toContain('The loss of solo, Solo is accepted');
});

test('a long list is cut, but its total and the option cover all of it', async () => {
  const names = Array.from({ length: 25 }, (_, at) => `t${String(at)}`);
  const { said } = await createCluster(toCopies(...names)).run('replace kv-2 --rebuild');
  expect(said).toContain('Total: 25, of which the first 20 are listed.');
  expect(said).toContain(`--accept-loss ${names.join(',')}.`);
});

test("if the members cannot tell, the node's name accepts the loss", async () => {
  const operator = createCluster(new Error('timeout'));
  const { said, ...end } = await operator.run('replace kv-2 --rebuild');
  expect(end).toMatchObject(refused);
  expect(said).not.toContain('Total');
  expect(await operator.run('replace kv-2 --rebuild --accept-loss=kv-2')).toMatchObject({ exitCode: 0 });
  expect(await readJournal(operator)).toContain('The loss of kv-2 is accepted');
});

test('an accepted loss needs no accepted downtime', async () => {
  const operator = createCluster(toCopies('solo'));
  const { service } = operator.scenario.world;
  const observe = service.look.bind(service);
  vi.spyOn(service, 'look').mockImplementation((nodes) => {
    const seen = observe(nodes);
    for (const { answer } of seen.members)
      Object.assign(answer, { downtime: [{ name: 'solo', because: 'it has one replica' }] });
    return seen;
  });
  expect(await operator.run('replace kv-2 --rebuild --accept-loss=solo')).toMatchObject({ exitCode: 0 });
});

test.each(['replace kv-2', 'repair', 'replace kv-3 --rebuild'])('%s is not refused', async (line) => {
  const operator = createCluster();
  if (!line.includes('kv-3')) breakNode(operator.scenario, 'kv-2', 'terminated');
  expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
});

test.each([
  ['volume-deleted', toCopies('solo'), 'kv-2 has lost the only copy of the topic solo.'],
  ['directory-emptied', toCopies('solo'), 'kv-2 has lost the only copy of the topic solo.'],
  ['volume-deleted', new Error('timeout'), 'cannot tell whether kv-2 had the only copy'],
] as const)(
  'a rebuild after %s is not refused, and records what was lost',
  async (fault, reported, sentence) => {
    const operator = createCluster(reported);
    breakNode(operator.scenario, 'kv-2', fault);
    const { said, exitCode } = await operator.run('replace kv-2');
    expect([exitCode, said]).toEqual([0, expect.stringContaining(sentence)]);
    expect(await readJournal(operator)).toContain(sentence);
  },
);

test('a volume from a snapshot may still have the only copy', async () => {
  const operator = createCluster();
  breakNode(operator.scenario, 'kv-2', 'volume-from-snapshot');
  expect(await operator.run('replace kv-2')).toMatchObject(refused);
});
