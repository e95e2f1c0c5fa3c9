import { breakages, breakNode, prng } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { SimulatedOperator } from '../../testing/simulated-operator.js';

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
  operator: SimulatedOperator,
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
function decide({ scenario: { world } }: SimulatedOperator, said: string): string | undefined {
  for (const instance of /Decide whether (.+) in \S+ hang/.exec(said)?.[1]?.split(', ') ?? [])
    if (world.cloud.machines.get(instance)?.lost === true)
      world.cloud.stop({ kind: 'stop-instance', instance });
  return /^also: (.+ abort .+)/m.exec(said)?.[1];
}

/** Runs a command, and then only what is advised, or `status` if nothing is. Returns true at health, and false if a recovery is needed. */
async function follow(operator: SimulatedOperator, first: string, log: string[]): Promise<boolean> {
  const status = `${first.split(' ', 2).join(' ')} status`;
  const { nodes, service, cloud } = operator.scenario.world;
  for (let [line, count] = [first, 0]; count < maxCommands; count += 1) {
    const said = (await operator.run(line)).join('\n');
    log.push(
      `$ ${line}`,
      ...said.split('\n').filter((one) => /^([A-Z]|halted|abort|next| +seen|done)/.test(one)),
    );
    const next = /^next: (.*)/m.exec(said)?.[1];
    if (said.includes('restore --from-survivor')) {
      const intact = [...cloud.disks.values()].filter(
        ({ damage, history }) => damage === undefined && history !== 'blank',
      );
      // A recovery may lose writes, so it must not be advised while a repair is possible.
      expect(service.leader === null || intact.length < nodes.length - 1, log.join('\n')).toBe(true);
      return false;
    }
    if (next === undefined && said.includes('Decide ')) {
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
    const operator = new SimulatedOperator(setup);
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
