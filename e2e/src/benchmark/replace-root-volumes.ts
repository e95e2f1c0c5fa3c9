import { connect } from 'node:net';
import { poll } from '@moult/aws/internal';
import { consulAccess } from '@moult/consul-probe/internal';
import { parseEntry } from '@moult/rolling-upgrade/internal';
import {
  absencesOf,
  longestObservable,
  observableGaps,
  processClock,
  type RehearsalCloud,
  type RehearsedService,
  Sampler,
  openTargets,
} from '@moult/rehearsal';
import type { ClusterConnection } from '@moult/service';
import { OwnersCluster } from '../adopted/owners-cluster.js';
import { writeSteadily } from './steady-writes.js';
import type { Measurement } from './rows.js';
import { outOf, turnOf } from './turn.js';

/** The inputs for measuring an upgrade by root volume replacement. */
export interface RootParts {
  readonly place: RehearsalCloud;
  readonly service: RehearsedService;
  readonly latency: string;
  /** The name under which the cluster is adopted. It must be unique in the cloud. */
  readonly name: string;
  readonly say: (line: string) => void;
}

/** The shortest bake times allowed with Consul's default election timeout. */
const bakes = { bakeMs: 10_000, canaryBakeMs: 10_000 };

/** Timeout for the members to form a cluster (ms). */
const foundedMs = 120_000;

/**
 * Adopts a three-node cluster created with plain Terraform and the user's own images, and replaces every root volume while sampling the
 * members.
 */
export async function replaceRootVolumes({
  place,
  service,
  latency,
  name,
  say,
}: RootParts): Promise<Measurement> {
  await using owner = await OwnersCluster.make('consul', say, place);
  const machines = await owner.nodes();
  const addresses = new Map(Object.entries(machines).map(([name, { address }]) => [name, address]));
  const reach = directly(addresses, owner.token);
  const probes = reach.nodes.map((node) => service.quorumProbe(node, reach));
  await founded(probes);
  const type = async (...args: readonly string[]): Promise<string> => {
    const { code, said, data } = await owner.moult(args);
    if (code !== 0) throw new Error(`${args.join(' ')} ended with ${String(code)}: ${said}`);
    return data;
  };
  await type(
    'adopt',
    name,
    '--tag',
    'Role=consul',
    '--reached-at',
    'private',
    '--terraform',
    'ignores-ami',
    '--yes',
  );
  const settings = ['--settings', JSON.stringify(bakes)];
  const sampler = new Sampler(probes, processClock);
  const traffic = writeSteadily(openTargets({ service, reach }));
  const from = processClock.now();
  let samples;
  let writes;
  try {
    await type('cluster', 'upgrade', name, '--image', owner.images.v2, '--no-writes', ...settings);
  } finally {
    [samples, writes] = await Promise.all([sampler.stop(), traffic.stop()]);
  }
  const to = processClock.now();
  const journal = await type('cluster', 'journal', name, '--json');
  const entries = journal.split('\n').flatMap((line) => (line === '' ? [] : [parseEntry(line)]));
  const outs = reach.nodes.map((node) =>
    outOf(absencesOf(samples, node, { from, to }), turnOf(entries, node) ?? { from, to }),
  );
  say(
    `unreachable outside their replacements: ${JSON.stringify(outs.map(({ elsewhereMs }) => elsewhereMs))}`,
  );
  return {
    procedure: 'replace-root-volume',
    latency,
    wallMs: to - from,
    workMs: to - from - bakes.canaryBakeMs - 2 * bakes.bakeMs,
    outMs: outs.map(({ inTurnMs }) => inTurnMs),
    writeGapMs: longestObservable(observableGaps(writes)),
  };
}

/** Connects directly to the members' addresses, as the owner's applications do. */
function directly(addresses: ReadonlyMap<string, string>, token: string): ClusterConnection {
  return {
    nodes: [...addresses.keys()],
    forward: (node, port) =>
      Promise.resolve(
        () =>
          new Promise((resolve, reject) => {
            const socket = connect({ host: addresses.get(node) ?? '', port });
            socket.once('error', reject);
            socket.once('connect', () => {
              socket.off('error', reject);
              resolve(socket);
            });
          }),
      ),
    secrets: () => Promise.resolve(new Map()),
    operatorOnly: () => Promise.resolve(new Map([[consulAccess.secretNames.operators.management, token]])),
    now: () => processClock.now(),
  };
}

async function founded(probes: ReturnType<RehearsedService['quorumProbe']>[]): Promise<void> {
  await poll(
    async () => {
      const said = await Promise.all(
        probes.map((quorumProbe) => quorumProbe.look(AbortSignal.timeout(1_000))),
      );
      const failed = said.find((one) => one.kind !== 'ok');
      if (failed !== undefined) return { kind: 'not-yet', because: failed.because };
      const isWhole = said.every(
        (one) => one.kind === 'ok' && one.result.role === 'voter' && one.result.leader !== null,
      );
      return isWhole
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: 'some members report no leader' };
    },
    { what: 'the members to found a cluster', everyMs: 500, deadlineMs: foundedMs, isFatal: () => false },
  );
}
