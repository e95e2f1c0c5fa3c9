import type { Ports } from '@moult/rolling-upgrade';
import { afterEach, expect, test, vi } from 'vitest';
import { adoptedTarget } from '../adopted/adopted-target.js';
import * as clocks from '../account/runner-clock.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { toExitCode } from '../testing/to-exit-code.js';
import { type ControlRequest, controlRun } from './control-run.js';
import type { ManagedCluster } from './managed-cluster.js';
import { upgradeCluster } from './upgrade.js';
import { withSteps } from '../testing/with-steps.js';

afterEach(() => void vi.restoreAllMocks());

/** An upgrade whose members need 6 s for a query once the first node is being proved. */
async function slowUpgrade() {
  const { scenario, session } = await adoptedScenario('');
  vi.spyOn(clocks, 'runnerClock').mockReturnValue(scenario.hands().ports.clock);
  const state = { isSlow: false, timeouts: 0, commands: 0, onTimeout: (): unknown => undefined };
  const openPorts = (...args: Parameters<typeof session.opened.ports>): Ports => {
    const ports = session.opened.ports(...args);
    let memberMs = args[2] ?? 2_000;
    const observe: Ports['driver']['look'] = async (nodes) => {
      const seen = await ports.driver.look(nodes);
      if (!state.isSlow) return seen;
      scenario.world.time.pass(Math.min(memberMs, 6_000));
      if (memberMs >= 6_000) return seen;
      state.timeouts += 1;
      if (state.timeouts === 30) await state.onTimeout();
      const answer = { kind: 'silent', because: `no answer within ${String(memberMs)} ms` } as const;
      return { ...seen, members: seen.members.map((one) => ({ ...one, answer })) };
    };
    return {
      ...ports,
      driver: { ...ports.driver, look: observe },
      setMemberMs: (ms) => void (memberMs = ms),
    };
  };
  /** Runs a command as a process of its own. */
  const run = async (command: (cluster: ManagedCluster) => Promise<void>, settings = {}) => {
    const lines: string[] = [];
    state.commands += 1;
    const holder = `process-${String(state.commands)}`;
    const account = { ...session.account, holder, settings, say: (line: string) => void lines.push(line) };
    const own = { ...session, account, opened: { ...session.opened, ports: openPorts } };
    const target = adoptedTarget(own, scenario.release('2'));
    const managed = await managedOf(own);
    const onEvent: ManagedCluster['runner']['onEvent'] = (event) => {
      if (event.kind === 'recorded' && 'step' in event.entry.fact && event.entry.fact.step === 'prove')
        state.isSlow = true;
    };
    const code = await toExitCode(
      managed.runner,
      command(
        withSteps(
          { ...managed, runner: { ...managed.runner, report: 'off', onEvent } },
          {
            check: () => Promise.resolve(target),
            prepare: () => Promise.resolve(target),
            checkAbort: () => Promise.resolve(),
          },
        ),
      ),
    );
    return { code, text: lines.join('\n') };
  };
  const control = (request: ControlRequest, settings = {}) =>
    run((one) => controlRun(one, request), settings);
  return {
    control,
    progress: async () => (await managedOf(session)).last.progress,
    upgrade: (settings = {}) => run(upgradeCluster, settings),
    /** Upgrades, and sends a request from a second process while the members time out. */
    upgradeWith: async (request: ControlRequest) => {
      let second = { code: -1, text: '' };
      state.onTimeout = async () => (second = await control(request));
      return { first: await run(upgradeCluster), second };
    },
  };
}

const raise = { kind: 'resume', because: 'load', deadlinesMs: { member: 8_000 } } as const;

test('a run whose queries time out names memberMs once, and resume raises it', async () => {
  const { upgrade, control } = await slowUpgrade();
  const { code, text } = await upgrade();
  expect(code).toBe(3);
  expect(text.match(/^.*memberMs.*$/gm)).toEqual([
    'queries to kv-1, kv-2, kv-3 time out. If the members are slow but healthy, raise memberMs, also while this command runs: npx cluster resume --because "…" --deadline member=8s',
  ]);
  expect((await control(raise)).code).toBe(0);
});

test('resume raises memberMs for a runner that is still alive', async () => {
  const { first, second } = await (await slowUpgrade()).upgradeWith(raise);
  expect([first.code, second.code]).toEqual([0, 3]);
  expect(first.text).toContain('memberMs is 8 s for the rest of the run, and freshMs 16 s');
  expect(second.text).toContain('process-1 continues the run, with memberMs at 8 s');
});

test('a higher memberMs in the settings applies to a resumed run, and a lower one does not', async () => {
  const { upgrade, control, progress } = await slowUpgrade();
  await upgrade({ memberMs: 4_000, freshMs: 8_000 });
  await control({ kind: 'resume', because: 'again' }, { memberMs: 3_000, freshMs: 8_000 });
  expect((await progress()).memberMs).toBeUndefined();
  const { code } = await control({ kind: 'resume', because: 'load' }, { memberMs: 8_000 });
  expect([code, (await progress()).memberMs]).toEqual([0, 8_000]);
});

test('an invalid memberMs or deadline is refused before either is recorded', async () => {
  const { upgrade, control, progress } = await slowUpgrade();
  await upgrade();
  const before = await progress();
  const invalid = [{ member: 1_000 }, { member: 3_600_000 }, { member: NaN }, { member: 8_000, prove: 1 }];
  for (const deadlinesMs of invalid)
    await expect(control({ ...raise, deadlinesMs })).rejects.toMatchObject({ reasons: ['invalid-input'] });
  expect(await progress()).toEqual(before);
});

test('an abort beside a live runner says what it waits for, and so does the runner', async () => {
  const { first, second } = await (await slowUpgrade()).upgradeWith({ kind: 'abort', because: 'too slow' });
  expect(second.code).toBe(3);
  expect(second.text).not.toContain('resuming');
  expect(second.text).toContain('process-1 carries out the abort');
  expect(second.text).toContain('reason: busy');
  expect(first.text).toContain('aborting the run: too slow');
  for (const { text } of [first, second])
    expect(text.match(/^the abort waits until the run has finished kv-1 \(now at prove\)/gm)).toHaveLength(1);
});
