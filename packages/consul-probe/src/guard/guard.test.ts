import { describe, expect, it } from 'vitest';
import { fakeAgent } from '../test-support/fake-agent.js';
import type { ConsulClient } from '../client/client.js';
import { guardSettingsSchema, readGuard, restoreGuard, setGuard } from './guard.js';

const defaults = {
  CleanupDeadServers: true,
  LastContactThreshold: '200ms',
  MaxTrailingLogs: 250,
  MinQuorum: 0,
  ServerStabilizationTime: '10s',
  CreateIndex: 4,
  ModifyIndex: 4,
};

/** A fake of autopilot's configuration API. As in Consul, a write replaces all settings, and a write with a stale index changes nothing. */
function autopilot(start: Record<string, unknown> = defaults): {
  client: ConsulClient;
  now: () => Record<string, unknown>;
  writes: () => number;
  meddle: (change: Record<string, unknown>, times?: number) => void;
} {
  let state: Record<string, unknown> = start;
  let writes = 0;
  const meddling: Record<string, unknown>[] = [];
  const replace = (next: object): void => {
    state = { ...next, CreateIndex: 4, ModifyIndex: Number(state['ModifyIndex']) + 1 };
  };
  const agent = fakeAgent(({ method, path, body }) => {
    if (method === 'GET') return { json: state };
    const between = meddling.shift();
    if (between !== undefined) replace({ ...state, ...between });
    if (path !== `/v1/operator/autopilot/configuration?cas=${String(state['ModifyIndex'])}`)
      return { json: false };
    writes += 1;
    replace(JSON.parse(String(body)) as object);
    return { json: true };
  });
  return {
    client: agent.client(),
    now: () => state,
    writes: () => writes,
    meddle: (change, times = 1) => meddling.push(...Array.from({ length: times }, () => change)),
  };
}

const found = { CleanupDeadServers: 'true', MinQuorum: '0' } as const;

describe('the guard', () => {
  it('is off by default, and reports the settings to restore', async () => {
    expect(await readGuard(autopilot().client)).toEqual({ kind: 'off', settings: found });
  });

  it('is switched on without touching any other setting', async () => {
    const cluster = autopilot();
    const outcome = await setGuard(cluster.client, { found, voters: 3 });
    expect(outcome).toEqual({ kind: 'done', settings: { CleanupDeadServers: 'false', MinQuorum: '3' } });
    expect(cluster.now()).toEqual({ ...defaults, CleanupDeadServers: false, MinQuorum: 3, ModifyIndex: 5 });
  });

  it('switched on twice is switched on once', async () => {
    const cluster = autopilot();
    await setGuard(cluster.client, { found, voters: 3 });
    expect(await setGuard(cluster.client, { found, voters: 3 })).toMatchObject({ kind: 'done' });
    expect(cluster.writes()).toBe(1);
  });

  it('is not switched on if the settings have changed since they were read, because they could not be restored', async () => {
    const cluster = autopilot({ ...defaults, MinQuorum: 2 });
    expect(await setGuard(cluster.client, { found, voters: 3 })).toEqual({
      kind: 'changed-meanwhile',
      now: { CleanupDeadServers: 'true', MinQuorum: '2' },
    });
    expect(cluster.writes()).toBe(0);
  });

  it('that loses the race to a change of something else is set on top of that change', async () => {
    const cluster = autopilot();
    cluster.meddle({ MaxTrailingLogs: 999 });
    expect(await setGuard(cluster.client, { found, voters: 3 })).toMatchObject({ kind: 'done' });
    expect(cluster.now()).toMatchObject({ CleanupDeadServers: false, MaxTrailingLogs: 999 });
  });

  it('that loses the race to a change of its own settings gives way', async () => {
    const cluster = autopilot();
    cluster.meddle({ MinQuorum: 2 });
    expect(await setGuard(cluster.client, { found, voters: 3 })).toMatchObject({ kind: 'changed-meanwhile' });
    expect(cluster.now()).toMatchObject({ CleanupDeadServers: true, MinQuorum: 2 });
  });

  it('that loses every race gives up', async () => {
    const cluster = autopilot();
    cluster.meddle({ MaxTrailingLogs: 999 }, 100);
    expect(await setGuard(cluster.client, { found, voters: 3 })).toEqual({ kind: 'contended', attempts: 5 });
  });

  it('is restored to the original settings, idempotently', async () => {
    const cluster = autopilot();
    await setGuard(cluster.client, { found, voters: 3 });
    await restoreGuard(cluster.client, found);
    await restoreGuard(cluster.client, found);
    expect(cluster.now()).toEqual({ ...defaults, ModifyIndex: 6 });
    expect(cluster.writes()).toBe(2);
  });

  it('keeps other clients’ changes when it is restored', async () => {
    const cluster = autopilot();
    await setGuard(cluster.client, { found, voters: 3 });
    cluster.meddle({ LastContactThreshold: '1s' });
    await restoreGuard(cluster.client, found);
    expect(cluster.now()).toMatchObject({
      CleanupDeadServers: true,
      MinQuorum: 0,
      LastContactThreshold: '1s',
    });
  });

  // Safety rule: a new leader may return stale autopilot settings. That must not make Moult believe that it has already re-enabled the
  // removal of dead servers.
  it('is taken back by a leader that has just been elected and still has the settings from before', async () => {
    const on = { ...defaults, CleanupDeadServers: false, MinQuorum: 3, ModifyIndex: 5 };
    let known: object = defaults;
    const agent = fakeAgent(({ method, path }) => {
      if (method === 'PUT') return { json: true };
      if (path.endsWith('?consistent')) known = on;
      return { json: known };
    });
    await restoreGuard(agent.client(), found);
    const written = agent.requests.filter(({ method }) => method === 'PUT').map(({ body }) => String(body));
    expect(written.map((body) => JSON.parse(body) as unknown)).toEqual([
      { ...on, CleanupDeadServers: true, MinQuorum: 0 },
    ]);
  });

  it('that was already on stays on after it is restored', async () => {
    const cluster = autopilot({ ...defaults, CleanupDeadServers: false });
    const before = await readGuard(cluster.client);
    expect(before.kind).toBe('on');
    await setGuard(cluster.client, { found: before.settings, voters: 3 });
    await restoreGuard(cluster.client, before.settings);
    expect(cluster.now()).toEqual({ ...defaults, CleanupDeadServers: false });
  });

  it('works where the version has no MinQuorum', async () => {
    const { CleanupDeadServers, LastContactThreshold, ModifyIndex, CreateIndex } = defaults;
    const older = { CleanupDeadServers, LastContactThreshold, ModifyIndex, CreateIndex };
    const cluster = autopilot(older);
    const before = await readGuard(cluster.client);
    expect(before.settings).toEqual({ CleanupDeadServers: 'true' });
    await setGuard(cluster.client, { found: before.settings, voters: 3 });
    expect(cluster.now()).toEqual({ ...older, CleanupDeadServers: false, ModifyIndex: 5 });
    await restoreGuard(cluster.client, before.settings);
    expect(cluster.now()).toEqual({ ...older, ModifyIndex: 6 });
  });

  it('settings read back from a journal are checked', () => {
    expect(guardSettingsSchema.parse({ ...found })).toEqual(found);
    expect(() => guardSettingsSchema.parse({ CleanupDeadServers: 'maybe' })).toThrow();
    expect(() => guardSettingsSchema.parse({ CleanupDeadServers: 'true', MinQuorum: '-1' })).toThrow();
  });
});
