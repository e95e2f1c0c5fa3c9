import { expect, test } from 'vitest';
import { levels, type Statement } from '../client/member.js';
import { codes, CqlRefused } from '../client/refusal.js';
import { probesOf, listLivePeers } from './liveness.js';

const nodes = ['a', 'b', 'c', 'd', 'e', 'f'];

/**
 * The nodes that Moult finds to be up from node `a`'s point of view. `down` are the nodes that `a`'s failure detector considers down, and
 * `drained` those that gossip reports as shut down.
 */
async function seen(
  factor: number,
  down: string[],
  drained: string[] = [],
  unreachable = '',
): Promise<string> {
  const entries = nodes.map((node, at) => ({ token: BigInt(at), node, rack: node, datacenter: 'dc1' }));
  const replication = { class: 'SimpleStrategy', replication_factor: String(factor) };
  const probes = probesOf({ entries, keyspaces: new Map([['system_traces', replication]]) });
  const run = ({ cql, level = levels.one }: Statement<unknown>) => {
    const { replicas = [] } = probes.find(({ token }) => cql.includes(`= ${token} `)) ?? {};
    const alive = replicas.filter((node) => ![...down, ...drained].includes(node)).length;
    if (alive >= (level === levels.all ? replicas.length : level)) return Promise.resolve([]);
    return Promise.reject(new CqlRefused({ member: 'a', question: '' }, codes.unavailable, 'unavailable'));
  };
  const candidates = nodes.filter((node) => !drained.includes(node) && node !== unreachable);
  const up = await listLivePeers({ node: 'a', run }, { probes, candidates }, {});
  return [...up].toSorted().join('');
}

test.each([2, 3])('with %i replicas, all peers are seen except drained ones', async (factor) => {
  expect([await seen(factor, []), await seen(factor, [], ['b', 'e'])]).toEqual(['abcdef', 'acdf']);
});

test.each(nodes.slice(1))('%s is not seen while the member considers it down', async (node) => {
  for (const factor of [2, 3]) expect(await seen(factor, [node])).not.toContain(node);
});

test.each([2, 3])(
  'with %i replicas, a live peer that Moult cannot query does not answer for one that is down',
  async (factor) => {
    expect(await seen(factor, ['c'], [], 'b')).not.toContain('c');
  },
);
