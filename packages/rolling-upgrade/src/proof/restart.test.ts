import { expect, test } from 'vitest';
import { breakNode } from '../simulator/breakage.js';
import type { Listener } from '../simulator/index.js';
import { requireHalt, Restarting, scripted } from '../test-support/restarting.js';

/** Calls `act` when a step first passes. */
function after(step: string, act: () => unknown): Listener {
  let isDone = false;
  return (event) => {
    if (isDone || event.kind !== 'recorded') return;
    const { fact } = event.entry;
    isDone = fact.kind === 'step-passed' && fact.step === step;
    if (isDone) act();
  };
}

test('only the named member restarts, after it has handed over', async () => {
  const cluster = new Restarting();
  expect(await cluster.runOnce(await cluster.mustPlanFor(['kv-3']))).toMatchObject({ outcome: 'done' });
  expect(cluster.count('starts')).toEqual([0, 0, 1]);
  expect(cluster.world.effects.get('hand-over')).toBe(1);
});

test.each([{}, { reboot: true } as const])(
  'no member stops while another one is down: %o',
  async (options) => {
    const cluster = new Restarting(options);
    const fail = after('hand-over', () => breakNode(cluster, 'kv-2', 'service-stopped'));
    const halt = requireHalt(await cluster.runOnce(await cluster.mustPlan('restart', '1'), undefined, fail));
    expect(halt.because).toBe('kv-2: the service is not running');
    expect(cluster.world.service.isUp('kv-1')).toBe(true);
    expect(cluster.count('starts')).toEqual([0, 0, 0]);
  },
);

test('a stopped member is not rebooted while the others have no quorum without its node', async () => {
  const cluster = new Restarting({ reboot: true });
  breakNode(cluster, 'kv-1', 'service-stopped');
  const hands = cluster.hands();
  await cluster.runOnce(
    await cluster.mustPlanFor(['kv-1']),
    hands,
    after('hand-over', () => (hands.wish = 'now')),
  );
  cluster.world.lose('kv-2');
  expect(requireHalt(await cluster.runOnce(null)).step).toBe('take-down');
  expect(cluster.count('reboots')).toEqual([0, 0, 0]);
});

test('a member whose unit is not enabled is started after its reboot', async () => {
  const cluster = new Restarting({ reboot: true });
  cluster.world.restarts.isEnabled = false;
  expect(await cluster.runOnce(await cluster.mustPlan('restart', '1'))).toMatchObject({ outcome: 'done' });
  expect(cluster.count('starts')).toEqual([1, 1, 1]);
});

test('members keep their own versions, and another one halts the run', async () => {
  const cluster = new Restarting();
  const install = (node: string, image: string) =>
    (cluster.findMachine(node).root = { id: `root-${node}`, image, files: [] });
  install('kv-1', 'ami-2');
  const plan = await cluster.mustPlan('restart', '1');
  const update = after('finish-restart', () => install('kv-2', 'ami-3'));
  expect(requireHalt(await cluster.runOnce(plan, undefined, update))).toMatchObject({
    subject: 'kv-2',
    because: 'it has returned with version 3 instead of 1',
  });
});

test('a script that does not install the named version halts the run at the first node', async () => {
  const cluster = new Restarting(scripted);
  const halt = requireHalt(await cluster.runOnce(await cluster.mustPlan('restart', '2')));
  expect(halt.because).toBe('it has returned with version 1 instead of 2');
  expect(halt.next.map(({ command }) => command)).toEqual(['resume', 'abort']);
  expect(cluster.count('scripts')).toEqual([1, 0, 0]);
});

test('a member that returns with another identity halts the run', async () => {
  const cluster = new Restarting(scripted);
  const plan = await cluster.mustPlan('restart', '1');
  const hands = cluster.hands();
  const look = hands.ports.driver.look.bind(hands.ports.driver);
  Object.assign(hands.ports.driver, {
    look: async (nodes: readonly string[]) => {
      const seen = JSON.stringify(await look(nodes));
      const changed = cluster.count('scripts')[0] === 0 ? seen : seen.replace('member-of-vol-1', 'new');
      return JSON.parse(changed) as unknown;
    },
  });
  expect(requireHalt(await cluster.runOnce(plan, hands)).because).toContain('its member ID changed');
});

test.each([
  [3, 'the script has exited with 3: failed'],
  [null, 'the script has ended without an exit code'],
])('a script that ends with %s halts the run, and only a resume repeats it', async (code, because) => {
  const cluster = new Restarting(scripted);
  cluster.world.restarts.onScript = () => code;
  const halt = requireHalt(await cluster.runOnce(await cluster.mustPlan('restart', '1')));
  expect(halt.because).toContain(because);
  expect(halt.safe).toContain('The snapshots of its volumes from before the script are snap-001.');
  expect(cluster.world.service.isUp('kv-1')).toBe(false);
  expect(cluster.count('scripts')).toEqual([1, 0, 0]);

  cluster.world.restarts.onScript = () => 0;
  expect(await cluster.resume()).toMatchObject({ outcome: 'done' });
  expect(cluster.count('scripts')).toEqual([2, 1, 1]);
});

test('a resume after the deadline does not repeat a script whose failure has not been shown', async () => {
  const cluster = new Restarting(scripted, {
    settings: { deadlinesMs: { ...new Restarting().release('1').settings.deadlinesMs, 'run-script': 300 } },
  });
  cluster.world.restarts.onScript = () => 3;
  const first = requireHalt(await cluster.runOnce(await cluster.mustPlan('restart', '1')));
  expect(first.because).toContain('run-script did not finish');
  cluster.world.time.pass(10_000);
  expect(requireHalt(await cluster.resume()).because).toContain('the script has exited with 3');
  expect(cluster.count('scripts')).toEqual([1, 0, 0]);
});

test('a script that restarts a peer halts the run, once its own node is back', async () => {
  const cluster = new Restarting(scripted);
  cluster.world.restarts.onScript = ({ node }) => {
    if (node === 'kv-1') cluster.world.restarts.restart(cluster.findMachine('kv-2'));
    return 0;
  };
  const halt = requireHalt(await cluster.runOnce(await cluster.mustPlan('restart', '1')));
  expect(halt.because).toContain('kv-2 restarted while the script ran on kv-1');
  expect(cluster.world.service.upVoters()).toHaveLength(3);
  expect(cluster.count('scripts')).toEqual([1, 0, 0]);
  expect(await cluster.resume()).toMatchObject({ outcome: 'done' });
  expect(cluster.count('scripts')).toEqual([1, 1, 1]);
});

test("another server on the member's data halts the run before the member starts", async () => {
  const cluster = new Restarting(scripted);
  const { restarts } = cluster.world;
  restarts.onScript = ({ id, node }) => {
    if (node === 'kv-1') restarts.strayServers.add(id);
    return 0;
  };
  const halt = requireHalt(await cluster.runOnce(await cluster.mustPlan('restart', '1')));
  expect(halt.because).toContain("other.service runs a server on the member's data");
  expect(cluster.count('starts')).toEqual([0, 0, 0]);

  restarts.strayServers.clear();
  expect(await cluster.resume()).toMatchObject({ outcome: 'done' });
  expect(cluster.count('scripts')).toEqual([1, 1, 1]);
});

test('a member that its script has started is not rebooted while a peer is down', async () => {
  const cluster = new Restarting({ ...scripted, reboot: true });
  cluster.world.restarts.onScript = (machine) => {
    cluster.world.restarts.start(machine);
    breakNode(cluster, 'kv-2', 'service-stopped');
    return 0;
  };
  requireHalt(await cluster.runOnce(await cluster.mustPlan('restart', '1')));
  expect(cluster.count('reboots')).toEqual([0, 0, 0]);
});

test('a member that was started by hand is stopped behind the gates again before its script', async () => {
  const cluster = new Restarting(scripted);
  const start = after('snapshot-volume', () => cluster.world.restarts.start(cluster.findMachine('kv-1')));
  const hands = cluster.hands();
  await cluster.runOnce(await cluster.mustPlanFor(['kv-1']), hands, (event) => {
    start(event);
    if (cluster.count('starts')[0] === 1) hands.wish = 'now';
  });
  expect(await cluster.runOnce(null)).toMatchObject({ outcome: 'done' });
  expect(cluster.world.effects.get('stop-units')).toBe(2);
  expect(cluster.world.cloud.snapshots).toHaveLength(2);
  expect(cluster.count('scripts')).toEqual([1, 0, 0]);
});

test('a service that fails after its restart is started again by a resume', async () => {
  const cluster = new Restarting();
  const machine = cluster.findMachine('kv-1');
  const crash = after('start-service', () => (machine.isCrashing = true));
  const halt = requireHalt(await cluster.runOnce(await cluster.mustPlanFor(['kv-1']), undefined, crash));
  expect(halt.because).toContain('the service keeps failing');
  Object.assign(machine, { isCrashing: false, service: 'stopped' });
  expect(await cluster.resume()).toMatchObject({ outcome: 'done' });
});

test('a reboot whose answer was lost is not repeated while the instance is booting', async () => {
  const cluster = new Restarting({ reboot: true });
  const { restarts, time } = cluster.world;
  restarts.isEnabled = false;
  const [look, carryOut] = [restarts.look.bind(restarts), restarts.carryOut.bind(restarts)];
  let bootedAt = 0;
  restarts.look = (instance) => {
    const seen = look(instance);
    // A companion starts before the member.
    const booting = { isBooting: true, units: 'mixed' } as const;
    return time.now < bootedAt ? { ...seen, answer: { ...seen.answer, ...booting } } : seen;
  };
  restarts.carryOut = (effect, call) => {
    const outcome = carryOut(effect, call);
    if (effect.kind !== 'reboot' || bootedAt > 0) return outcome;
    time.pass(cluster.world.profile.bootMs);
    bootedAt = time.now + 5_000;
    return { kind: 'again', because: 'the connection was reset' };
  };
  expect(await cluster.runOnce(await cluster.mustPlanFor(['kv-1']))).toMatchObject({ outcome: 'done' });
  expect(cluster.count('reboots')).toEqual([1, 0, 0]);
});
