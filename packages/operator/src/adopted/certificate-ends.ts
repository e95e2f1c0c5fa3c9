import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { dateText, type ObservedMember } from '@moult/rolling-upgrade/internal';
import type { AdoptionSupport, CertificatePort, ClientTls, ClusterConnection } from '@moult/service';
import type { StatusFinding } from '../messages/status-finding.js';
import type { MemberReach } from './cluster/member-reach.js';
import type { MemberNode } from './cluster/record.js';

/** Certificates are mentioned this many days before they expire, as in clusters that Moult has created. */
const mentionedDays = 60;
const dayMs = 86_400_000;

/** Handshake timeout (ms). A reachable member presents its certificate within milliseconds. */
const shownMs = 3_000;

/** A member's certificate, and when it expires (milliseconds since the epoch). */
export interface Shown {
  readonly node: string;
  readonly port: number;
  readonly ends: number;
}

/** A certificate in `status --json`. Times are in milliseconds since the epoch. Pure. */
export function describeExpiry(
  name: string,
  ends: number,
  now: number,
): { name: string; expires: string; daysLeft: number } {
  return { name, expires: new Date(ends).toISOString(), daysLeft: Math.floor((ends - now) / dayMs) };
}

/** The certificates that the members present, and the nodes of which one could not be read. */
export interface ShownCertificates {
  readonly shown: readonly Shown[];
  readonly unread: readonly string[];
}

/** The findings about unread certificates. A member that does not answer has a finding of its own. Pure. */
export function findUnreadCertificates(
  members: readonly ObservedMember[],
  unread: readonly string[],
): readonly StatusFinding[] {
  return members
    .filter(({ node, answer }) => answer.kind === 'answered' && unread.includes(node))
    .map(({ node }) => ({
      kind: 'certificates-unreadable',
      severity: 'unknown',
      subject: node,
      message: `A certificate of ${node} cannot be read.`,
    }));
}

/** Reads the certificates that the members present. Never rejects. */
export async function readShownCertificates(
  adoption: AdoptionSupport,
  nodes: readonly Pick<MemberNode, 'address' | 'api' | 'name'>[],
  reach: MemberReach,
  connection: ClusterConnection,
): Promise<ShownCertificates> {
  const unread = new Set<string>();
  const skip = (node: string, error: unknown): readonly never[] => {
    if (!isRejectedHandshake(error)) unread.add(node);
    return [];
  };
  const served = await Promise.all(
    nodes.map(async (node) => {
      const { scheme, host, port } = node.api;
      const listed = adoption.certificatePorts?.(connection, node);
      const others = (await listed?.catch((error: unknown) => skip(node.name, error))) ?? [];
      const ports: readonly CertificatePort[] = scheme === 'https' ? [{ host, port }, ...others] : others;
      return ports.map((one) => ({ ...one, node: node.name }));
    }),
  );
  const shown = await Promise.all(
    served.flat().map(async ({ node, host, port, opening }): Promise<readonly Shown[]> => {
      try {
        const stream = await (await reach.forward(node, { host, port }))();
        return [{ node, port, ends: await readCertificateExpiry(stream, reach.access.tls, opening) }];
      } catch (error) {
        return skip(node, error);
      }
    }),
  );
  return { shown: shown.flat(), unread: [...unread] };
}

/** With TLS 1.2, a port that accepts only the certificates of peers ends the handshake with an alert. No operator could change that. */
function isRejectedHandshake(error: unknown): boolean {
  return error instanceof Error && 'code' in error && /^ERR_SSL_.*ALERT/.test(String(error.code));
}

/** When the certificate on a connection expires, in milliseconds since the epoch. Rejects if there is none. */
export async function readCertificateExpiry(
  stream: Duplex,
  { cert, key }: ClientTls,
  opening?: Uint8Array,
): Promise<number> {
  if (opening !== undefined) stream.write(opening);
  const socket = connectTls({
    socket: stream,
    // Verification is off, so that the expiry date of an expired certificate can be read too. No data is sent on this connection.
    rejectUnauthorized: false,
    ...(cert !== undefined && { cert }),
    ...(key !== undefined && { key }),
  });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(shownMs) });
    return Date.parse(socket.getPeerCertificate().valid_to);
  } finally {
    // Ignores later socket errors, because the server may still reject the client certificate after the handshake.
    socket.on('error', () => undefined);
    socket.destroy();
  }
}

/** One caution per expiry date of the certificates that need rotation. Pure. */
export function expiryLines(shown: readonly Shown[], now: number): readonly string[] {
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
        ? `expired on ${date}`
        : `expire on ${date}, in ${String(Math.floor((ends - now) / dayMs))} days`;
    return `Certificates ${how}: ${who}. Members and clients reject expired certificates. Rotate them with the tool that issued them`;
  });
}
