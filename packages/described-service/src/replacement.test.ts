import type { MemberReplacement } from '@moult/service';
import { describe, expect, test } from 'vitest';
import { shippedDescriptions } from './files.js';
import type { Description, PeerRemovalCalls } from './format/description.js';
import { loadDescription } from './format/load.js';
import { explainMember } from './members/explain.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { FakeVault, toServer } from './test-support/fake-vault.js';
import { described } from './test-support/ledger.js';

const vault = await loadDescription(
  shippedDescriptions().find(({ name }) => name === 'vault') ?? { name: 'vault', path: '' },
);
const calls = vault.description.removePeer ?? expect.unreachable();

/** The capability of Vault's description, or of one with other keys. */
function replacementOf(changes: Partial<Description> = {}): MemberReplacement {
  const description = { ...vault.description, ...changes };
  return describedService({ ...vault, description }).adoption?.replacement ?? expect.unreachable();
}

/** Removes the running member at 10.0.0.4. */
async function removeFourth(cluster: FakeVault, changes: Partial<Description> = {}): Promise<void> {
  const running = { node: 'ip-10-0-0-4', stop: () => Promise.resolve(void cluster.changes.push('stop')) };
  await replacementOf(changes).removePeer({
    connection: await cluster.connect([1, 2, 3]),
    address: '10.0.0.4',
    running,
  });
}

const removal = '10.0.0.1 remove-peer {"server_id":"id-4"}';

describe('a removal', () => {
  test.each<[PeerRemovalCalls['stop'], string[]]>([
    ['after', [removal, 'stop']],
    ['before', ['stop', removal]],
  ])("sends the peer's id to the leader, and stops the unit %s that", async (stop, changes) => {
    await using cluster = new FakeVault();
    await removeFourth(cluster, { removePeer: { ...calls, stop } });
    expect(cluster.changes).toEqual(changes);
  });

  test('of the leader begins with a step-down', async () => {
    await using cluster = new FakeVault();
    cluster.active = 4;
    await removeFourth(cluster);
    expect(cluster.changes).toEqual(['10.0.0.4 step-down', removal, 'stop']);
  });

  test('of the leader uses handOver if there is no step-down', async () => {
    await using cluster = new FakeVault();
    cluster.active = 4;
    const { stepDown: _, ...removePeer } = calls;
    await removeFourth(cluster, { removePeer, handOver: { put: '/v1/sys/step-down', json: '{to}' } });
    expect(cluster.changes).toEqual(['10.0.0.4 step-down "10.0.0.1"', removal, 'stop']);
  });

  test('of a terminated non-voter touches no other peer, and may be repeated', async () => {
    await using cluster = new FakeVault();
    cluster.servers = [toServer(1), toServer(2), toServer(3), toServer(40), toServer(4, false)];
    const wanted = { connection: await cluster.connect([1, 2, 3]), address: '10.0.0.4' };
    await replacementOf().removePeer(wanted);
    await replacementOf().removePeer(wanted);
    expect(cluster.changes).toEqual([removal]);
  });

  test('stops no member while there is no leader', async () => {
    await using cluster = new FakeVault();
    cluster.active = 0;
    const removePeer = { ...calls, stop: 'before' } as const;
    await expect(removeFourth(cluster, { removePeer })).rejects.toThrow('no healthy member leads');
    expect(cluster.changes).toEqual([]);
  });

  test('does not take a peer with a cluster of its own for the leader', async () => {
    await using cluster = Object.assign(new FakeVault(), { active: 4, servers: [toServer(4)] });
    await expect(removeFourth(cluster)).rejects.toThrow('ip-10-0-0-4 leads another cluster');
    expect(cluster.changes).toEqual([]);
  });

  test('is not done while the leader lists the peer', async () => {
    await using cluster = new FakeVault();
    cluster.ignoresChanges = true;
    await expect(removeFourth(cluster)).rejects.toThrow('the leader still lists ip-10-0-0-4');
    expect(cluster.changes).toEqual([removal]);
  });

  test('is not done while the leader lists a host name that does not resolve', async () => {
    await using cluster = new FakeVault();
    cluster.servers[3] = { ...toServer(4), address: 'gone.internal:8201' };
    await expect(removeFourth(cluster)).rejects.toThrow('the leader lists gone.internal:8201');
    expect(cluster.changes).toEqual([]);
  });

  test('sends nothing without an id', async () => {
    await using cluster = new FakeVault();
    const removePeer = { ...calls, id: 'raft.data.config.servers[*].node_id' };
    await expect(removeFourth(cluster, { removePeer })).rejects.toThrow('removePeer.id has no single value');
    expect(cluster.changes).toEqual([]);
  });
});

test('a step-down goes only to a member that leads', async () => {
  await using cluster = new FakeVault();
  const connection = await cluster.connect([1, 2, 3]);
  for (const node of ['ip-10-0-0-3', 'ip-10-0-0-1', 'ip-10-0-0-1'])
    await replacementOf().stepDown?.(connection, node);
  expect(cluster.changes).toEqual(['10.0.0.1 step-down']);
});

test('members stay healthy beside unknown peers and a non-voter, and cleanup endangers only a return', async () => {
  await using cluster = new FakeVault();
  cluster.servers.push(toServer(5, false), toServer(6, false));
  const connection = await cluster.connect([1, 2, 3, 5]);
  const driver = describedService(vault).driver({ connection, rules: rulesOf(vault), snapshots: '' });
  const { members, unsafe } = await driver.look(connection.nodes);
  const view = {
    voters: ['ip-10-0-0-1', 'ip-10-0-0-2', 'ip-10-0-0-3', '10.0.0.4:8201'],
    nonVoters: ['ip-10-0-0-5', '10.0.0.6:8201'],
  };
  expect(members).toMatchObject(
    [true, true, true, false].map((healthy) => ({ answer: { healthy, ...view } })),
  );
  expect(new Set(unsafe.map(({ endangers }) => endangers))).toEqual(new Set(['return']));
  expect(cluster.paths).not.toContain('capabilities-self');
});

describe('the blockers of a replacement', () => {
  const enterprise = { version: '1.21.4+ent', autopilot: { disable_upgrade_migration: true } };

  test.each<[string, Partial<FakeVault>, string[]]>([
    ['the community edition', { rights: ['update', 'sudo'] }, []],
    ['a token without sudo', { rights: ['update'] }, ['sys/step-down']],
    ['a token that only reads', { rights: ['read'] }, ['remove-peer', 'sys/step-down']],
    ['Enterprise without its features', enterprise, []],
    ['upgrade migration', { version: enterprise.version }, ['upgrade migration']],
    ['redundancy zones', { ...enterprise, zone: 'a' }, ['redundancy zones']],
  ])('with %s', async (_, changes, causes) => {
    await using cluster = Object.assign(new FakeVault(), changes);
    const blockers = await replacementOf().findBlockers(await cluster.connect([1, 2, 3]));
    expect(blockers).toEqual(causes.map((cause) => expect.stringContaining(cause) as unknown));
    expect(blockers.join()).not.toContain('unknown');
  });

  test('include an id without a value', async () => {
    await using cluster = new FakeVault();
    const replacement = replacementOf({ removePeer: { ...calls, id: 'raft.data.id' } });
    expect(await replacement.findBlockers(await cluster.connect([1]))).toEqual([
      'removePeer.id has no single value for ip-10-0-0-1.',
    ]);
  });

  test('are unknown if a call fails', async () => {
    await using cluster = new FakeVault();
    cluster.rights = null;
    await expect(replacementOf().findBlockers(await cluster.connect([1]))).rejects.toThrow(
      'could not be checked',
    );
  });
});

test("a check of the description shows the non-voters, the member's id and the checks", async () => {
  await using cluster = new FakeVault();
  const lines: string[] = [];
  const service = describedService(vault, (trace) => lines.push(...explainMember(trace, 80)));
  await service.adoption?.health(await cluster.connect([1]));
  expect(lines).toEqual(
    expect.arrayContaining(['  → nonVoters: none', '  → removePeer.id: id-1', '  → removePeer.checks: yes']),
  );
});

describe('a description with removePeer', () => {
  const removePeer = { call: { put: '/remove?peer={peer}' }, stop: 'before' };
  const valid = { nonVoters: [], removePeer };
  const leaderless = { leader: undefined, voters: undefined, members: ['status.peers[*].url'] };
  const drain = { drain: { put: '/drain' } };

  test('has the capability, and one without it has not', () => {
    expect(describedService(described(valid)).adoption?.replacement).toBeDefined();
    expect(describedService(described()).adoption?.replacement).toBeUndefined();
  });

  test.each([
    [leaderless, 'removePeer: needs "leader" and "voters"'],
    [{ nonVoters: undefined }, 'removePeer: needs "nonVoters"'],
    [{ nonVoters: ['other.peers'] }, '"ask" defines no call named other'],
    [{ safeToStop: { checks: [{ that: 'status.ok', otherwise: 'no' }] } }, 'combined with "safeToStop"'],
    [{ beforeStop: drain }, 'combined with "beforeStop"'],
    [{ afterStart: drain }, 'combined with "afterStart"'],
    [{ afterCatchUp: drain }, 'combined with "afterCatchUp"'],
    [{ removePeer: { ...removePeer, call: { put: '/remove' } } }, 'must name {peer} or {peerId}'],
    [{ removePeer: { ...removePeer, call: { put: '/{peerId}' } } }, '{peerId} is not a valid placeholder'],
    [{ removePeer: { ...removePeer, id: 'status.ids[other]' } }, 'removePeer.id: must be a path'],
    [{ removePeer: { ...removePeer, stepDown: {} } }, 'removePeer.stepDown: needs exactly one of'],
  ])('is refused with %j', (changes, message) => {
    expect(() => described({ ...valid, ...changes })).toThrow(message);
  });
});
