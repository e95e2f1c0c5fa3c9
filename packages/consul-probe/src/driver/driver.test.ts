import { leaseEnded, type SnapshotStore } from '@moult/member-probe/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import { describe, expect, it } from 'vitest';
import { fakeAgent, type FakeAnswer, fresh, type Say } from '../test-support/fake-agent.js';
import { consulDriver } from './driver.js';
import { consulRules } from './rules.js';

const self = (node: string, state: string, index: number): FakeAnswer => ({
  json: {
    Config: { Datacenter: 'dc1', NodeName: node, NodeID: `id-${node}`, Server: true, Version: '1.16.0' },
    DebugConfig: {
      LeaveOnTerm: false,
      SkipLeaveOnInt: true,
      Bootstrap: false,
      BootstrapExpect: 0,
      ConsulRaftElectionTimeout: '5s',
    },
    Stats: {
      raft: {
        state,
        term: '2',
        applied_index: String(index),
        commit_index: String(index),
        last_log_index: '9',
        last_contact: '0',
        protocol_version: '3',
      },
      serf_lan: { encrypted: 'true' },
    },
  },
});
const peers: FakeAnswer = {
  json: {
    Servers: ['a', 'b'].map((node) => ({
      ID: `id-${node}`,
      Node: node,
      Address: `${node}:8300`,
      Leader: node === 'a',
      Voter: true,
    })),
  },
};
/** A snapshot store that discards what it receives. */
const none: SnapshotStore = {
  keep: async (_, fill) => {
    await fill({ write: () => Promise.resolve() });
    throw new Error('not here');
  },
  open: () => Promise.resolve(null),
  discard: () => Promise.resolve(),
};

/** Two fake members; `a` leads unless told otherwise. */
function cluster(
  extra: Say,
  { leads = (): string => 'a', now = (): number => 1_000, indexOf = (_node: string): number => 9 } = {},
): { driver: ServiceDriver; changes: () => readonly string[]; asked: () => number } {
  const agents = new Map(
    ['a', 'b'].map((node) => [
      node,
      fakeAgent((request) => {
        if (request.path === '/v1/agent/self')
          return self(node, node === leads() ? 'Leader' : 'Follower', indexOf(node));
        if (request.path === '/v1/operator/raft/configuration?stale') return peers;
        return extra(request);
      }),
    ]),
  );
  const driver = consulDriver({
    rules: consulRules({ version: '1.16.0', electionTimeoutMs: 1_000 }),
    nodes: ['a', 'b'],
    connect: (node) => {
      // The connection to `impostor` leads to `a`, like a tunnel to the wrong instance.
      const agent = agents.get(node === 'impostor' ? 'a' : node);
      return agent === undefined
        ? Promise.reject(new Error('no way there'))
        : Promise.resolve(agent.client());
    },
    snapshots: none,
    now,
    callMs: 1_000,
  });
  const changes = (): readonly string[] =>
    [...agents.values()].flatMap(({ requests }) =>
      requests.filter(({ method }) => method !== 'GET').map(({ method, path }) => `${method} ${path}`),
    );
  const asked = (): number => [...agents.values()].flatMap(({ requests }) => requests).length;
  return { driver, changes, asked };
}

const call = { token: 't', notAfter: 60_000 };
const nothing: Say = () => ({ status: 404, headers: fresh, text: '' });

it('a follower that was read before a busy leader is read again, and the leader does not lag behind it', async () => {
  const positions = [8, 9_000];
  const observed: Say = ({ path }) => {
    if (path.startsWith('/v1/status/leader')) return { json: 'a:8300' };
    return path.startsWith('/v1/agent/members') ? { json: [] } : { status: 404, headers: fresh, text: '' };
  };
  const { driver } = cluster(observed, {
    indexOf: (node) => (node === 'a' ? 2_000 : (positions.shift() ?? 0)),
  });
  const { members } = await driver.look(['a', 'b']);
  expect(members).toMatchObject([{ answer: { appliedIndex: 2_000 } }, { answer: { appliedIndex: 9_000 } }]);
  expect(JSON.stringify(members)).not.toContain('catching-up');
});

describe('a leadership transfer', () => {
  it('goes to the given member, and is done when the old leader reports that it no longer leads', async () => {
    let leader = 'a';
    const success = { json: { Success: true } };
    const moving: Say = () => {
      leader = 'b';
      return success;
    };
    const { driver, changes } = cluster(moving, { leads: () => leader });
    const outcome = await driver.transferLeadership('a', 'b', call);
    expect(outcome).toEqual({ kind: 'done', result: { leader: 'b' } });
    expect(changes()).toEqual(['POST /v1/operator/raft/transfer-leader?id=id-b']);
    const idle = await cluster(() => success).driver.transferLeadership('a', 'b', call);
    expect(idle).toEqual({ kind: 'again', because: 'a still leads' });
  });

  it('is done without a request if the member no longer leads', async () => {
    const { driver, changes } = cluster(nothing, { leads: () => 'b' });
    expect(await driver.transferLeadership('a', 'b', call)).toEqual({
      kind: 'done',
      result: { leader: 'b' },
    });
    expect(changes()).toEqual([]);
  });

  it('to a member that is not a peer is refused', async () => {
    const { driver } = cluster(nothing);
    expect(await driver.transferLeadership('a', 'c', call)).toMatchObject({ kind: 'refused' });
  });

  it('is refused before 1.15, and by an agent that does not know the call', async () => {
    const rules = consulRules({ version: '1.14.11', electionTimeoutMs: 1_000 });
    expect(rules.traits.leadership).toBe('election');
    expect(consulRules({ version: '1.15.0', electionTimeoutMs: 1_000 }).traits.leadership).toBe('transfer');
    const { driver } = cluster(nothing);
    expect(await driver.transferLeadership('a', 'b', call)).toMatchObject({ kind: 'refused' });
  });
});

describe('a change', () => {
  it('sends no request after the lease has expired', async () => {
    const { driver, asked } = cluster(nothing, { now: () => 60_000 });
    expect(await driver.restoreGuard({ CleanupDeadServers: 'true', MinQuorum: '0' }, call)).toMatchObject({
      kind: 'again',
      because: leaseEnded.message,
    });
    expect(asked()).toBe(0);
  });

  it('is not sent if the lease expires between the read and the write', async () => {
    let now = 1_000;
    const configuration = { CleanupDeadServers: true, MinQuorum: 0, ModifyIndex: 4 };
    const { driver, changes } = cluster(
      () => {
        // Advance the clock, as if the process had been suspended for a minute after this response.
        now = 60_000;
        return { json: configuration };
      },
      { now: () => now },
    );
    const outcome = await driver.setGuard({ CleanupDeadServers: 'true', MinQuorum: '0' }, call);
    expect(outcome).toMatchObject({ kind: 'again' });
    expect(changes()).toEqual([]);
  });

  it('waits while there is no leader', async () => {
    const { driver } = cluster(nothing, { leads: () => 'nobody' });
    expect(await driver.setGuard({ CleanupDeadServers: 'true' }, call)).toEqual({
      kind: 'again',
      because: 'no member reports being the leader',
    });
  });

  it('whose response is lost reports that it may have been applied', async () => {
    const { driver } = cluster(({ method }) =>
      method === 'GET'
        ? { json: { CleanupDeadServers: true, MinQuorum: 0, ModifyIndex: 4 } }
        : Promise.reject(new Error('socket hang up')),
    );
    const outcome = await driver.setGuard({ CleanupDeadServers: 'true', MinQuorum: '0' }, call);
    expect(outcome).toMatchObject({ kind: 'unknown' });
  });

  it('that a token does not allow is refused, one that finds no leader may be tried again', async () => {
    const answering = (status: number, text: string): ReturnType<typeof cluster> =>
      cluster(() => ({ status, text }));
    const forbidden = await answering(403, 'Permission denied').driver.restoreGuard(
      { CleanupDeadServers: 'true' },
      call,
    );
    expect(forbidden).toMatchObject({ kind: 'refused' });
    const leaderless = await answering(500, 'No cluster leader').driver.restoreGuard(
      { CleanupDeadServers: 'true' },
      call,
    );
    expect(leaderless).toMatchObject({ kind: 'again' });
    const busy = await answering(429, 'rate limit exceeded').driver.restoreGuard(
      { CleanupDeadServers: 'true' },
      call,
    );
    expect(busy).toMatchObject({ kind: 'again' });
  });

  it('with settings that are not autopilot’s is refused', async () => {
    const { driver } = cluster(nothing);
    expect(await driver.setGuard({ nonsense: 'x' }, call)).toMatchObject({ kind: 'refused' });
  });
});

it('a snapshot that takes longer than a call is requested once, and found by a later call', async () => {
  let asked = 0;
  let end = (): void => undefined;
  const { driver } = cluster(({ path, method }) => {
    if (path.startsWith('/v1/kv/'))
      return method === 'PUT'
        ? { json: true }
        : {
            headers: fresh,
            json: [
              { Key: 'moult/p/a', Value: 'cCBh', CreateIndex: 7, ModifyIndex: 7, LockIndex: 0, Flags: 0 },
            ],
          };
    if (path !== '/v1/snapshot') return { status: 404, headers: fresh, text: '' };
    asked += 1;
    return new Promise((resolve) => {
      end = () => resolve({ status: 403, text: 'Permission denied' });
    });
  });
  expect(await driver.saveSnapshot('p', 'a', call)).toEqual({
    kind: 'again',
    because: 'the snapshot is still downloading',
  });
  const next = driver.saveSnapshot('p', 'a', call);
  setTimeout(() => end(), 50);
  expect(await next).toMatchObject({ kind: 'refused' });
  expect(asked).toBe(1);
});

describe('an observation', () => {
  it('reports the longest election timeout, and each warning about settings once', async () => {
    const { driver } = cluster(({ path }) => {
      if (path === '/v1/agent/members') return { json: [] };
      if (path === '/v1/operator/autopilot/configuration') {
        return { json: { CleanupDeadServers: true, MinQuorum: 0, ModifyIndex: 4 } };
      }
      if (path === '/v1/status/leader') return { json: 'a:8300' };
      if (path === '/v1/catalog/service/consul?consistent') return { json: [] };
      return { status: 404, headers: fresh, text: '' };
    });
    const { electionTimeoutMs, cautions } = await driver.look(['a', 'b']);
    expect(electionTimeoutMs).toBe(5_000);
    expect(cautions).toContain(
      'a, b: raft_multiplier = 5: election timeout 5000 ms: stopping the leader stops writes for several times as long.',
    );
    // A low MinQuorum setting needs no warning, because Moult raises it for the duration of an upgrade.
    expect(cautions?.filter((one) => one.includes('MinQuorum'))).toEqual([]);
  });

  it('reports a member as unreachable if another one responds in its place or the connection fails', async () => {
    const { driver } = cluster(({ path }) => {
      if (path === '/v1/status/leader') return { json: 'a:8300' };
      if (path === '/v1/agent/members') return { json: [] };
      return { status: 404, headers: fresh, text: '' };
    });
    const { members } = await driver.look(['a', 'impostor', 'gone']);
    expect(
      members.map(({ node, answer }) => [node, answer.kind === 'silent' ? answer.because : 'answered']),
    ).toEqual([
      ['a', 'answered'],
      ['impostor', 'a answers at its address'],
      ['gone', 'no way there'],
    ]);
  });
});
