import { simulateUpgrade, type UpgradeCost } from './testing/simulated-upgrade.js';

/** The cluster sizes are odd, because the planner refuses an even count. */
const sizes = [3, 11, 51, 201, 501];

/** Forces a garbage collection. Defined only if Node.js runs with `--expose-gc`. */
const collect = globalThis.gc;

interface Measured extends UpgradeCost {
  readonly nodes: number;
  readonly cpuMs: number;
  /** The memory that the run holds after its last node, which is its peak. */
  readonly heldBytes: number;
}

async function measure(nodes: number): Promise<Measured> {
  const [cpu, begun] = [process.cpuUsage(), performance.now()];
  let asideMs = 0;
  let [full, empty] = [0, 0];
  const cost = await simulateUpgrade(nodes, {
    aside: (work) => {
      const from = performance.now();
      const result = work();
      asideMs += performance.now() - from;
      return result;
    },
    recorded: ({ kind }) => {
      if (kind === 'finished') full = liveBytes();
      return 'go-on';
    },
    forgotten: () => (empty = liveBytes()),
  });
  if (cost.ended.join() !== 'finished') throw new Error(`${nodes} nodes: ${cost.ended.join(', ')}`);
  const { user, system } = process.cpuUsage(cpu);
  // Estimate the engine's share of CPU time from its share of wall time. That holds on a busy host too, because the engine and the
  // simulation wait for the CPU equally.
  const ownShare = 1 - asideMs / (performance.now() - begun);
  return { ...cost, nodes, cpuMs: ((user + system) / 1_000) * ownShare, heldBytes: full - empty };
}

function liveBytes(): number {
  if (collect === undefined) throw new Error('start node with --expose-gc');
  collect();
  return process.memoryUsage().heapUsed;
}

function table(all: readonly Measured[]): string {
  const perNode = (name: string, value: (one: Measured) => number, digits = 0): readonly string[] => [
    name,
    ...all.map((one) => (value(one) / one.nodes).toFixed(digits)),
  ];
  const count = ({ calls }: Measured, action: string): number => calls.get(action) ?? 0;
  const actions = [...new Set(all.flatMap(({ calls }) => [...calls.keys()]))].sort(
    (one, other) => count(all[0] as Measured, other) - count(all[0] as Measured, one),
  );
  const rows = [
    ['per node', ...all.map(({ nodes }) => `${nodes} nodes`)],
    ['---', ...all.map(() => '---')],
    perNode('calls to AWS', ({ calls }) => [...calls.values()].reduce((sum, one) => sum + one, 0)),
    perNode('written to the journal, KB', ({ journalBytes }) => journalBytes / 1_000, 1),
    perNode('read from AWS, KB', ({ readBytes }) => readBytes / 1_000),
    perNode('memory, KB', ({ heldBytes }) => heldBytes / 1_000, 1),
    perNode('processor time, ms', ({ cpuMs }) => cpuMs),
    ...actions.map((action) => perNode(`\`${action}\``, (one) => count(one, action), 1)),
  ];
  return rows.map((row) => `| ${row.join(' | ')} |`).join('\n');
}

const asked = process.argv.slice(2).map(Number);
// A warm-up run, so that JIT compilation is not measured.
await measure(3);
const measured: Measured[] = [];
for (const nodes of asked.length > 0 ? asked : sizes) {
  measured.push(await measure(nodes));
  console.error(`${nodes} nodes done`);
}
console.log(table(measured));
