import { expect, test } from 'vitest';
import { fenced } from '../decide/gates/fenced.js';
import { nodeSite } from '../decide/site.js';
import type { Observation } from '../model/observation.js';
import { aftermath, Scenario } from '../simulator/index.js';
import { quick } from '../simulator/profile.js';
import { atStep, type Writable } from '../test-support/at-step.js';

test.each([100, 8_000])(
  'an upgrade finishes if each old instance falls silent when its address moves, with a detach of %d ms',
  async (attachMs) => {
    const scenario = new Scenario({ seed: 5, nodes: 3, profile: { ...quick, attachMs } });
    const { world } = scenario;
    const old = [...world.cloud.machines.values()];
    const plan = await scenario.mustPlan('upgrade', '2');
    const end = await scenario.runToEnd(plan, [], (event) => {
      if (event.kind !== 'answered' || event.effect.kind !== 'move-address') return;
      for (const machine of old) if (machine.node === event.subject) machine.lost = true;
    });
    expect([end.kind, aftermath(world, plan)]).toEqual(['finished', []]);
  },
);

/** The old instance of the first node. */
function findOld({ cloud, guests }: Writable<Observation>) {
  const id = cloud.instances.find(({ node }) => node === 'kv-1')?.id ?? '';
  return { id, guest: guests.find(({ instance }) => instance === id) ?? expect.unreachable() };
}

function silenceOld(seen: Writable<Observation>): void {
  findOld(seen).guest.answer = { kind: 'silent', because: 'TargetNotConnected' };
}

const waitsForFence = {
  kind: 'wait',
  waits: expect.arrayContaining([
    expect.objectContaining({
      for: expect.arrayContaining([expect.objectContaining({ on: 'fenced' })]) as unknown,
    }),
  ]) as unknown,
};

test('a silent old instance is not fenced before its address moves', async () => {
  const here = await atStep('move-address');
  expect(here.observation.cloud.volumes[0]?.attachment).toEqual({ kind: 'free' });
  const seen = structuredClone(here.observation) as Writable<Observation>;
  silenceOld(seen);
  const site = nodeSite({ ...here, observation: seen }, here.plan.moves[0] ?? expect.unreachable());
  expect(fenced(site).kind).toBe('not-yet');
});

test('a silent old instance is not fenced while the cloud shows the volume on it', async () => {
  const here = await atStep('mount-volume');
  const decision = here.decide((seen) => {
    silenceOld(seen);
    for (const volume of seen.cloud.volumes)
      if (volume.id === 'vol-1') volume.attachment = { kind: 'detaching', instance: findOld(seen).id };
  });
  expect(decision).toMatchObject(waitsForFence);
});

test('an old instance that reports a running service is not fenced, wherever the volume is', async () => {
  const decision = (await atStep('mount-volume')).decide((seen) => {
    Object.assign(findOld(seen).guest.answer, { service: 'running' });
  });
  expect(decision).toMatchObject(waitsForFence);
});
