import { breakages, breakNode, prng } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { SimulatedReleases } from '../testing/simulated-releases.js';

/**
 * Every 24 seeds cover each command with each failure. The others are rare cases: a second member loses its data during a rebuild (29), both
 * instances of a node hang (123), and an abort finds no leader (169).
 */
const seeds = process.env['MOULT_SEEDS']?.split(',').map(Number) ?? [...Array(24).keys(), 29, 123, 169];

/** Two failures need two halted runs with their aborts, two repairs, and `status` between them. */
const maxCommands = 12;

const failures = [...breakages.filter((how) => how !== 'none'), 'interrupted'] as const;
const names = ['replace', 'rollback', 'finalize'] as const;
const steps = ['launch', 'detach-volume', 'attach-volume', 'start-service', 'prove'];

type Pick = <Item>(items: readonly Item[]) => Item;

/** Brings the cluster into a state that calls for a command, and returns its line. */
async function arrange(
  operator: SimulatedReleases,
  name: (typeof names)[number],
  pick: Pick,
): Promise<string> {
  if (name === 'replace') {
    breakNode(operator.scenario, 'kv-1', pick(breakages));
    return 'npx infra-v1 replace kv-1';
  }
  let left = name === 'rollback' ? pick([1, 2]) : Infinity;
  const last = pick(['start-service', 'retire-old']);
  operator.onStep = (step) => {
    if (step === last && (left -= 1) === 0) operator.interrupt();
  };
  await operator.run('npx infra-v2 upgrade');
  return `npx infra-v2 ${name}`;
}

/** Acts as the person who is asked to decide: stops the named instances that hang, or returns the command that ends a stuck run. */
function decide({ scenario: { world } }: SimulatedReleases, said: string): string | undefined {
  const named = [...said.matchAll(/^Decide whether .+/gm)].flatMap(([line]) => line.split(/,? /));
  for (const { id, node, lost, state } of world.cloud.machines.values())
    if (lost && state === 'running' && (named.includes(id) || named.includes(node)))
      world.cloud.stop({ kind: 'stop-instance', instance: id });
  return /^also: (.+ abort .+)/m.exec(said)?.[1];
}

/** Runs a command, and then only what is advised, or `status` if nothing is. Returns true at health, and false if a recovery is needed. */
async function follow(operator: SimulatedReleases, first: string, log: string[]): Promise<boolean> {
  const status = `${first.split(' ', 2).join(' ')} status`;
  const { nodes, service, cloud } = operator.scenario.world;
  for (let [line, count] = [first, 0]; count < maxCommands; count += 1) {
    const said = (await operator.run(line)).join('\n');
    log.push(
      `$ ${line}`,
      ...said.split('\n').filter((one) => /^([A-Z]|halted|abort|next| +seen|done)/.test(one)),
    );
    const next = /^next: (.*)/m.exec(said)?.[1];
    if (/^(aborted|still out).*^next: npx \S+ (create|upgrade|rollback)$/ms.test(said)) {
      const silent = [...cloud.machines.values()].filter(
        ({ lost, state, root, service: unit }) =>
          lost && state === 'running' && unit === 'running' && root?.image === 'ami-1',
      );
      expect(silent, log.join('\n')).toEqual([]);
    }
    if (said.includes('restore --from-survivor')) {
      const intact = [...cloud.disks.values()].filter(
        ({ damage, history }) => damage === undefined && history !== 'blank',
      );
      // A recovery may lose writes, so it must not be advised while a repair is possible.
      expect(service.leader === null || intact.length < nodes.length - 1, log.join('\n')).toBe(true);
      return false;
    }
    if (/Decide .*^next: [^\n]* (status|logs )/ms.test(said)) {
      line = decide(operator, said) ?? status;
      continue;
    }
    if (next === undefined && line === status) {
      expect(service.upVoters(), log.join('\n')).toHaveLength(nodes.length);
      expect(said, log.join('\n')).not.toMatch(/is unfinished/);
      return true;
    }
    line = next ?? status;
  }
  throw new Error(`the advice does not end:\n${log.join('\n')}`);
}

const pairs = names.flatMap((name) => failures.map((failure) => ({ name, failure })));
const cases = seeds.flatMap((seed) =>
  pairs.filter((_, at) => at === seed % pairs.length).map((pair) => ({ ...pair, seed })),
);

test.each(cases)(
  'the advice ends after $name with the failure $failure, and after its repetition (seed $seed)',
  async ({ name, failure, seed }) => {
    const random = prng(seed);
    const pick: Pick = (items) => items[Math.floor(random() * items.length)] as never;
    const setup = {
      seed,
      nodes: pick([3, 3, 5]),
      strategy: pick(['swap', 'replace'] as const),
      needs: pick(['all', 'quorum'] as const),
      canDowngrade: pick([true, false]),
    };
    const operator = new SimulatedReleases(setup);
    const { world } = operator.scenario;
    const line = await arrange(operator, name, pick);
    const log = [JSON.stringify(setup)];
    const at = name === 'finalize' ? name : pick(steps);
    operator.onStep = (step) => {
      if (step !== at) return;
      operator.onStep = () => undefined;
      const { node } = pick([...world.cloud.machines.values()].filter(({ state }) => state === 'running'));
      log.push(`! ${node} is ${failure} after ${step}`);
      if (failure === 'interrupted') operator.interrupt();
      else breakNode(operator.scenario, node, failure);
    };
    const isHealthy = await follow(operator, line, log);
    expect(await follow(operator, line, log), log.join('\n')).toBeOneOf([true, isHealthy]);
    expect(log).toContainEqual(expect.stringMatching(/^! /));
    expect(world.sampler.violations).toEqual([]);
  },
);

const five = { seed: 1, nodes: 5, strategy: 'swap', needs: 'quorum', canDowngrade: true } as const;

/** The name of the command that `line` advises. */
async function readNext(operator: SimulatedReleases, line: string): Promise<string | undefined> {
  return /^next: npx \S+ (\w+)/m.exec((await operator.run(`npx ${line}`)).join('\n'))?.[1];
}

test.each([
  ['infra-v1', 'replace kv-1', 'kv-1'],
  ['infra-v1', 'replace kv-1', 'kv-4'],
  ['infra-v2', 'upgrade', 'kv-3'],
])('no advice replaces an unreachable node: %s %s is aborted without %s', async (release, command, node) => {
  const operator = new SimulatedReleases(five);
  const { world } = operator.scenario;
  world.service.sickImages.add('ami-2');
  operator.onStep = (step) => {
    if (step !== 'start-service') return;
    for (const machine of world.cloud.machines.values())
      if (machine.node === node && machine.service === 'running') machine.lost = true;
  };
  expect(await readNext(operator, `${release} ${command}`)).toBe('status');
  operator.onStep = () => undefined;
  expect(await readNext(operator, `${release} abort`)).toBe('status');
  expect(await readNext(operator, `${release} status`)).toBe('status');
  if (command === 'upgrade') {
    operator.scenario.rules.versionPath = () => ({ kind: 'refused', because: 'a member is out' });
    expect(await readNext(operator, `${release} upgrade`)).toBe('status');
  }
  expect(await follow(operator, `npx ${release} status`, [])).toBe(true);
});

test.each(['is unhealthy', 'never answers'])(
  'rollback stays the advice after an image whose member %s',
  async (fault) => {
    const operator = new SimulatedReleases({ ...five, nodes: 3 });
    const { service, cloud } = operator.scenario.world;
    service.sickImages.add('ami-2');
    operator.onStep = (step) => {
      if (step !== 'start-service' || fault === 'is unhealthy') return;
      for (const machine of cloud.machines.values()) if (machine.root?.image === 'ami-2') machine.lost = true;
    };
    for (const command of ['upgrade', 'abort', 'status'])
      expect(await readNext(operator, `infra-v2 ${command}`), command).toBe('rollback');
    expect(await follow(operator, 'npx infra-v2 rollback', [])).toBe(true);
  },
);

test('an abort names a node that failed outside the run', async () => {
  const operator = new SimulatedReleases(five);
  operator.onStep = (step) => {
    if (step === 'launch') operator.interrupt();
  };
  await operator.run('npx infra-v2 upgrade');
  breakNode(operator.scenario, 'kv-4', 'terminated');
  const said = await operator.run('npx infra-v2 abort');
  expect(said).toContain('unhealthy or unreachable: kv-4');
  expect(said).toContain('next: npx infra-v2 replace kv-4');
});
