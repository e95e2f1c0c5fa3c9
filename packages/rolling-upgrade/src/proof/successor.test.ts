import { expect, test } from 'vitest';
import type { Listener } from '../simulator/hands.js';
import type { Scenario } from '../simulator/index.js';
import { planned, scenarioHere, versions } from '../test-support/converting.js';

/** Terminates or stops a node's instance, and waits until no stale read shows it as running. */
function endInstance(scenario: Scenario, node: string, kind: 'terminate' | 'stop-instance'): void {
  const { cloud, profile, time } = scenario.world;
  const machine = [...cloud.machines.values()].find((one) => one.node === node && one.state === 'running');
  scenario.world.carryOut({ kind, instance: machine?.id ?? '' }, { token: 'by somebody' });
  time.pass(2 * (profile.staleMs + profile.stopMs));
}

function deleteVolume(scenario: Scenario, node: string): void {
  const { cloud, nodes } = scenario.world;
  endInstance(scenario, node, 'terminate');
  cloud.deleteDisk(nodes.find(({ name }) => name === node)?.volume ?? '');
}

/** Injects a fault once, when the leader has answered the command to convert in this way. */
function onceConverting(answer: 'again' | 'done', inject: (leader: string) => void): Listener {
  let isInjected = false;
  return (event) => {
    if (isInjected || event.kind !== 'answered' || event.effect.kind !== 'convert-data') return;
    if (event.effect.act !== 'convert' || event.outcome.kind !== answer) return;
    isInjected = true;
    inject(event.effect.node);
  };
}

test('if the converted leader loses its volume, the others get the data, and the run advises a rebuild', async () => {
  const scenario = scenarioHere();
  let lost = '';
  const fault = onceConverting('done', (leader) => deleteVolume(scenario, (lost = leader)));
  const end = await scenario.runOnce(await planned(scenario), scenario.hands(), fault);
  expect(end).toMatchObject({
    kind: 'halted',
    halt: {
      step: 'copy-data',
      because: `the volume of ${lost} was deleted`,
      next: [{ command: 'abort', when: `to end the run here, and then replace ${lost} with --rebuild` }],
    },
  });
  await scenario.ask('abort', 'the volume is deleted');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted' });
  scenario.world.time.pass(scenario.world.profile.serviceMs);
  expect((await versions(scenario)).filter((version) => version === '3')).toHaveLength(2);
});

test('if the leader loses its volume before its data is converted, the run halts and advises an undo', async () => {
  const scenario = scenarioHere();
  let lost = '';
  const fault = onceConverting('again', (leader) => deleteVolume(scenario, (lost = leader)));
  const end = await scenario.runOnce(await planned(scenario), scenario.hands(), fault);
  const undo = expect.stringContaining('convert-data undo') as string;
  expect(end).toMatchObject({
    kind: 'halted',
    halt: {
      step: 'convert-data',
      because: `the volume of ${lost} was deleted during the conversion`,
      next: [{ command: 'resume' }, { command: 'abort', when: undo }],
    },
  });
});

// Safety rule: writes wait while only the leader has the converted data.
test.each(['stopped', 'unreachable'])(
  'a successor that is %s does not delay the copy to another member',
  async (how) => {
    const scenario = scenarioHere();
    const { service, cloud } = scenario.world;
    const hands = scenario.hands();
    const fault = onceConverting('done', (leader) => {
      const [successor = ''] = [...service.data.convertedInPlace].filter((name) => name !== leader);
      if (how === 'stopped') endInstance(scenario, successor, 'stop-instance');
      else for (const one of cloud.machines.values()) one.lost ||= one.node === successor;
    });
    const copies: string[] = [];
    await scenario.runOnce(await planned(scenario), hands, (event) => {
      fault(event);
      if (event.kind !== 'answered' || event.effect.kind !== 'convert-data' || event.effect.act !== 'copy')
        return;
      copies.push(event.effect.node);
      if (event.outcome.kind === 'done' || copies.length > 5) hands.wish = 'now';
    });
    expect(service.data.converted.size).toBe(3);
  },
);

test.each([0, 1, null])(
  'the last snapshot is of a volume with the old data (successor: %s)',
  async (successor) => {
    const scenario = scenarioHere();
    const { service, nodes } = scenario.world;
    service.data.successor = successor;
    const volumes: string[] = [];
    const end = await scenario.runOnce(await planned(scenario), scenario.hands(), (event) => {
      if (event.kind === 'answered' && event.effect.kind === 'snapshot-volume')
        volumes.push(event.effect.volume);
    });
    expect(end).toMatchObject({ kind: 'finished', outcome: 'done' });
    const keeping = nodes.filter(({ name }) => !service.data.convertedInPlace.has(name));
    expect(keeping.map(({ volume }) => volume)).toContain(volumes.at(-1));
  },
);
