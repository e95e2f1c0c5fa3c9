import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { consulAccess } from '@moult/consul-probe';
import type { Tls } from '@moult/etcd-probe';
import { dateText } from '@moult/rolling-upgrade';
import { consulMember, etcdMember, type MemberReach } from './cluster/members.js';
import type { AdoptedCluster } from './cluster/record.js';

/** From so many days before their end on certificates are mentioned, as those of clusters that Moult has created. */
const mentionedDays = 60;
const dayMs = 86_400_000;

/** A member that answers at all shows its certificate within milliseconds (ms). */
const shownMs = 3_000;

/** A port of a member where it shows a certificate. */
interface Served {
  readonly node: string;
  readonly host: string;
  readonly port: number;
  /** Sent before TLS begins. Absent: nothing. */
  readonly opening?: Uint8Array;
}

/** What asks Consul's RPC port for TLS. https://github.com/hashicorp/consul/blob/main/agent/pool/conn.go */
const consulTls = Uint8Array.of(3);

/** Where Consul listens to other servers, unless it is told otherwise. */
const consulRpcPort = 8300;

/** A certificate that a member shows, and when it ends (milliseconds since the epoch). */
export interface Shown extends Pick<Served, 'node' | 'port'> {
  readonly ends: number;
}

/** A sentence about certificates that members show and that end soon or have ended; nothing of ports that cannot be asked. */
export async function certificateCautions(
  cluster: Pick<AdoptedCluster, 'nodes' | 'service'>,
  reach: MemberReach,
): Promise<readonly string[]> {
  const served = await Promise.all(cluster.nodes.map((node) => servedBy(cluster.service, reach, node)));
  const shown = await Promise.all(
    served.flat().map(async ({ node, host, port, opening }): Promise<readonly Shown[]> => {
      try {
        const stream = await (await reach.forward(node, { host, port }))();
        return [{ node, port, ends: await endShownOn(stream, reach.access.tls, opening) }];
      } catch {
        return [];
      }
    }),
  );
  return endingLines(shown.flat(), reach.now());
}

/** The ports of a node where its member has a certificate: of its API, and towards other members. */
async function servedBy(
  service: AdoptedCluster['service'],
  reach: MemberReach,
  { name: node, api, address }: AdoptedCluster['nodes'][number],
): Promise<readonly Served[]> {
  const ofApi = api.scheme === 'https' ? [{ node, host: api.host, port: api.port }] : [];
  try {
    if (service === 'etcd') {
      const members = await (await etcdMember(reach, node)).members();
      const urls = members.find(({ name }) => name === node)?.peerUrls ?? [];
      const ofPeers = urls
        .map((url) => new URL(url))
        .filter(({ protocol }) => protocol === 'https:')
        .map(({ hostname, port }) => ({ node, host: hostname, port: Number(port) }));
      return [...ofApi, ...ofPeers];
    }
    // An agent has one certificate for both, unless it is told otherwise, and it notes each connection that says nothing.
    if (ofApi.length > 0) return ofApi;
    const does = consulAccess.rpcTlsOf(await (await consulMember(reach, node)).agentSelf());
    return does === 'none' || does === 'not-told'
      ? []
      : [{ node, host: address, port: consulRpcPort, opening: consulTls }];
  } catch {
    return ofApi;
  }
}

/** When the certificate ends that is shown on a connection, in milliseconds since the epoch. Rejects when none is. */
export async function endShownOn(stream: Duplex, { cert, key }: Tls, opening?: Uint8Array): Promise<number> {
  if (opening !== undefined) stream.write(opening);
  const socket = connectTls({
    socket: stream,
    // One that has ended is to be seen, too; nothing is said on this connection.
    rejectUnauthorized: false,
    ...(cert !== undefined && { cert }),
    ...(key !== undefined && { key }),
  });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(shownMs) });
    return Date.parse(socket.getPeerCertificate().valid_to);
  } finally {
    // A refusal of our own certificate may come yet.
    socket.on('error', () => undefined);
    socket.destroy();
  }
}

/** A sentence for each day on which certificates end that are to be renewed. Pure. */
export function endingLines(shown: readonly Shown[], now: number): readonly string[] {
  const days = new Map<string, { readonly ends: number; readonly ports: Map<string, number[]> }>();
  for (const { node, port, ends } of shown.filter((one) => one.ends - now <= mentionedDays * dayMs)) {
    const date = dateText(ends);
    const day = days.get(date) ?? { ends, ports: new Map<string, number[]>() };
    day.ports.set(node, [...(day.ports.get(node) ?? []), port]);
    days.set(date, day);
  }
  return [...days].sort().map(([date, { ends, ports }]) => {
    const who = [...ports].map(([node, own]) => `${node} (port ${own.join(' and ')})`).join(', ');
    const how =
      ends <= now
        ? `ended on ${date}`
        : `end on ${date}, in ${String(Math.floor((ends - now) / dayMs))} days`;
    return `Certificates ${how}: of ${who}. Members and clients refuse them from then on. Replace them as you have made them`;
  });
}
