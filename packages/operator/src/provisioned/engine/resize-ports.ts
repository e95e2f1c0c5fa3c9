import type { SshGuests } from '@moult/aws';
import { done, type Ports } from '@moult/rolling-upgrade';
import {
  type Call,
  type EffectOf,
  errorMessage,
  type Outcome,
  type Plan,
} from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, ClusterLayout, Resize } from '@moult/service';
import { memberRebuilder } from './rebuild-member.js';

/** The dependencies of a resize. */
interface ResizeParts {
  readonly resize: Resize;
  readonly layout: ClusterLayout;
  readonly connection: ClusterConnection;
  readonly guests: Pick<SshGuests, 'readFiles' | 'resetData'>;
  readonly instanceOf: (node: string) => Promise<string>;
  /** Returns the port for the instances of a cluster of the first `count` nodes. */
  readonly createMachines: (count: number) => Ports['machines'];
}

/** Creates the ports with which the engine resizes a cluster. */
export function createResizePorts(
  parts: ResizeParts,
  plan: Pick<Plan, 'moves' | 'skipped'>,
): Pick<Ports, 'changeMember' | 'machines'> {
  const staying = parts.createMachines(plan.skipped.length);
  const { connection } = parts;
  const down = plan.moves.flatMap(({ node, place }) => (place === 'unhealthy' ? [node] : []));
  // Services cache their sessions by connection, so each size has one for the whole run.
  const connections = connection.nodes.map((_, at) => ({
    ...connection,
    get memberMs() {
      return connection.memberMs;
    },
    nodes: connection.nodes.slice(0, at + 1).filter((node) => !down.includes(node)),
  }));
  return {
    machines: {
      // A joining member may compare the list in its tags with the cluster's, so the list must lack the later nodes.
      launch: (effect, call) =>
        parts.createMachines(parts.connection.nodes.indexOf(effect.node) + 1).launch(effect, call),
      stop: (effect, call) => staying.stop(effect, call),
      // The address of a removed node is released with its instance.
      terminate: (effect, call) => staying.terminate(effect, call),
    },
    changeMember: (effect, call) =>
      changeMember(parts, connections, effect, call).catch((error: unknown) => ({
        kind: 'again',
        because: errorMessage(error),
      })),
  };
}

async function changeMember(
  parts: ResizeParts,
  connections: readonly ClusterConnection[],
  { act, node: name }: EffectOf<'change-member'>,
  call: Call,
): Promise<Outcome> {
  const { resize, layout } = parts;
  const at = parts.connection.nodes.indexOf(name);
  const [node, connection] = [layout.nodes[at], connections[act === 'finish' ? at : at - 1]];
  if (node === undefined || connection === undefined)
    return { kind: 'refused', because: `the stack has no node ${name}` };
  if (connection.now() >= call.notAfter) return { kind: 'again', because: 'the lease has expired' };
  if (act === 'add') {
    const add = async (): Promise<void> => resize.add?.({ connection, node });
    const rebuild = { ...resize.files, needs: 'all', remove: () => Promise.resolve(), add } as const;
    const effect = { kind: 'rebuild-member', node: name, instance: await parts.instanceOf(name) } as const;
    return memberRebuilder({ ...parts, rebuild, connection }, { moves: [] })(effect, call);
  }
  if (act === 'finish')
    await resize.finish?.(connection, { ...layout, nodes: layout.nodes.slice(0, at + 1) });
  else await resize[act]?.({ connection, node });
  return done();
}
