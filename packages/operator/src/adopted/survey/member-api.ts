import { travelMs } from '@moult/member-probe/internal';
import type { Listening } from '@moult/aws/internal';
import type { AdoptionSupport, MemberApi } from '@moult/service';
import { connectionOf, type MemberReach } from '../cluster/member-reach.js';
import type { AdoptableService } from '../cluster/services.js';
import type { Finding } from './finding.js';

/** Timeout for probing a port (ms). A local API responds within milliseconds; a port with another protocol may never respond. */
const answerMs = 4_000;

/** Candidate API addresses among a process's listening sockets: usual ports first, and loopback before other addresses. Pure. */
export function apiPlaces(
  { usual, others, onlyUsual }: AdoptionSupport['ports'],
  listens: readonly Listening[],
): readonly Listening[] {
  const local = listens
    .filter(({ port }) => (onlyUsual === true ? usual.includes(port) : !others.includes(port)))
    .map(({ host, port }) => ({
      host: /^(0\.0\.0\.0|::|127\.\d+\.\d+\.\d+)$/.test(host) ? '127.0.0.1' : host,
      port,
    }));
  const rank = ({ host, port }: Listening): number =>
    (usual.includes(port) ? usual.indexOf(port) : usual.length) * 2 + Number(host !== '127.0.0.1');
  const sorted = local.toSorted((one, other) => rank(one) - rank(other) || one.port - other.port);
  return sorted.filter((one, at) => sorted.findIndex(({ port }) => port === one.port) === at);
}

/**
 * How many names from the certificate are tried. One is not enough: Node.js reports the certificate's IP addresses when verifying an
 * address, and its DNS names when verifying a name.
 */
const namesTried = 3;

/**
 * Extracts a name to verify the certificate against from Node.js's name mismatch error; null for any other error. This is safe because the connection is
 * tunnelled through an SSH session to that very machine. Pure.
 */
export function nameInCertificate(because: string): string | null {
  if (!because.includes("does not match certificate's altnames")) return null;
  const [, address] = /is not in the cert's list: ([\d.:a-f]+)/i.exec(because) ?? [];
  const [, name] = /(?:DNS:|cert's CN: )([^\s,]+)/.exec(because) ?? [];
  // A wildcard is replaced with an arbitrary host name, because any host in the domain matches it.
  return address ?? name?.replace(/^\*\./, 'member.') ?? 'localhost';
}

/** The API of a member, or why it was not found. */
export type ApiFound =
  | { readonly kind: 'api'; readonly api: MemberApi }
  | { readonly kind: 'none'; readonly finding: Finding };

/** Finds a member's API by pinging each of its listening ports, without and with TLS. */
export async function findApi(
  service: AdoptableService,
  listens: readonly Listening[],
  reach: Omit<MemberReach, 'nodes'>,
  node: string,
): Promise<ApiFound> {
  const places = apiPlaces(service.adoption.ports, listens);
  if (places.length === 0 && service.adoption.ports.onlyUsual === true)
    return { kind: 'none', finding: portClosed(service, node, listens) };
  const said: string[] = [];
  for (const place of places) {
    for (const scheme of ['http', 'https'] as const) {
      let api: MemberApi = { scheme, ...place };
      let because: string | null = null;
      for (let tried = 0; tried <= namesTried; tried += 1) {
        because = await pingMember(service, { ...reach, nodes: [{ name: node, api }] }, node);
        const name = because === null ? null : nameInCertificate(because);
        if (name === null || name === api.name) break;
        api = { ...api, name };
      }
      if (because === null) return { kind: 'api', api };
      said.push(`${scheme}://${place.host}:${String(place.port)}: ${because}`);
    }
  }
  return { kind: 'none', finding: notFound(service, node, said) };
}

/**
 * Pings a member's API; returns null if it responds, otherwise the error. No credentials are sent, because a failed login would hide a
 * working API.
 */
async function pingMember(
  { adoption }: AdoptableService,
  reach: MemberReach,
  node: string,
): Promise<string | null> {
  try {
    await adoption.ping(connectionOf({ ...reach, access: { tls: reach.access.tls } }), node, {
      deadlineMs: answerMs + travelMs(reach),
    });
    return null;
  } catch (error) {
    return reasonOf(error);
  }
}

function portClosed(
  { name, adoption }: AdoptableService,
  node: string,
  listens: readonly Listening[],
): Finding {
  const open = [...new Set(listens.map(({ port }) => port))].join(', ') || 'none';
  return {
    kind: 'refused',
    reason: 'api-unreachable',
    node,
    says: `${name} does not listen on port ${adoption.ports.usual.join(' or ')}; its open ports: ${open}.`,
    next: `Enable its API, or set server.port in ${name}.moult.yaml. "moult service print ${name}" prints the description.`,
  };
}

/** The finding for an unreachable API. Names the variable to set if a certificate is missing. Pure. */
export function notFound(
  { name, adoption }: AdoptableService,
  node: string,
  said: readonly string[],
): Finding {
  const all = said.join('; ').replaceAll(/\s+/g, ' ');
  const next = adviceFor(all, adoption.tls);
  const says =
    said.length === 0 ? `${name} listens on no port.` : `the API of ${name} does not answer: ${all}.`;
  return { kind: 'refused', reason: 'api-unreachable', node, says, ...(next === undefined ? {} : { next }) };
}

function adviceFor(errors: string, tls: AdoptionSupport['tls']): string | undefined {
  if (tls !== undefined && /self.signed|unable to (get|verify)|unknown (ca|authority)/i.test(errors))
    return `Set ${tls.ca} to the file with the CA certificate.`;
  if (
    tls !== undefined &&
    /certificate required|bad certificate|handshake failure|certificate_required/i.test(errors)
  )
    return `Set ${tls.cert} and ${tls.key} to the files of a client certificate and its key.`;
  return /administratively prohibited|open failed/i.test(errors)
    ? 'Allow tunnels in the SSH server of the machines: AllowTcpForwarding yes.'
    : undefined;
}

/** An error's reason, without the member's name. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return 'reason' in error && typeof error.reason === 'string' ? error.reason : error.message;
}
