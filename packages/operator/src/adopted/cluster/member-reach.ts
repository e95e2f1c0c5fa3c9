import type { ServiceDriver } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, Dial, MemberApi, MemberTiming, ServiceDefinition } from '@moult/service';
import type { MemberAccess } from './member-access.js';

/** The members of an adopted cluster, and how to connect to them. */
export interface MemberReach extends MemberTiming {
  readonly nodes: readonly {
    readonly name: string;
    readonly api: MemberApi;
    readonly address?: string;
    readonly user?: string;
  }[];
  /** Tunnels to an address as seen from the node's own machine. */
  forward(node: string, to: { readonly host: string; readonly port: number }): Promise<Dial>;
  readonly run?: NonNullable<ClusterConnection['run']>;
  readonly units?: ReadonlyMap<string, string>;
  readonly access: MemberAccess;
  readonly now: () => number;
}

/**
 * Creates the `ClusterConnection` through which a service's code reaches the members. Callers should reuse it, because a service may cache
 * its login per connection. It follows any later change of the nodes in `reach`.
 */
export function connectionOf(reach: MemberReach): ClusterConnection {
  const { tls, login, secrets = new Map<string, string>() } = reach.access;
  return {
    get nodes() {
      return reach.nodes.map(({ name }) => name);
    },
    now: reach.now,
    memberMs: reach.memberMs,
    ...(reach.roundTripMs === undefined ? {} : { roundTripMs: reach.roundTripMs }),
    ...(reach.extraMs === undefined ? {} : { extraMs: reach.extraMs }),
    forward: (node, port) => reach.forward(node, { host: '127.0.0.1', port }),
    ...(reach.run === undefined ? {} : { run: reach.run }),
    secrets: () => Promise.resolve(secrets),
    adopted: {
      ...(login === undefined ? {} : { login }),
      get units() {
        return reach.units ?? new Map<string, string>();
      },
      get users() {
        return new Map(reach.nodes.flatMap(({ name, user }) => (user === undefined ? [] : [[name, user]])));
      },
      get addresses() {
        return new Map(
          reach.nodes.flatMap(({ name, address }) => (address === undefined ? [] : [[name, address]])),
        );
      },
      endpoint: async (node) => {
        const api = reach.nodes.find(({ name }) => name === node)?.api;
        if (api === undefined) throw new Error(`${node} is not a node of this cluster`);
        const { scheme, host, port, name = host } = api;
        const dial = await reach.forward(node, api);
        return { address: { scheme, host: name, port }, dial, ...(scheme === 'https' ? { tls } : {}) };
      },
    },
  };
}

const emptyObservation: ObservedService = { members: [], guard: { kind: 'unread' }, unsafe: [] };

/**
 * Creates a client that reads the members' health outside a run. A service without its own observer uses its driver, with placeholder rules
 * and no snapshot folder, because reading health needs neither.
 */
export function memberObserver(
  service: ServiceDefinition,
  connection: ClusterConnection,
): Pick<ServiceDriver, 'look'> {
  return (
    service.observer?.(connection) ??
    service.driver({ connection, rules: service.rules(emptyObservation, ''), snapshots: '' })
  );
}
