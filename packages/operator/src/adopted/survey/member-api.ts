import type { Listening } from '@moult/aws';
import { EtcdRefused } from '@moult/etcd-probe';
import type { MemberAccess } from '../cluster/member-access.js';
import { consulMember, etcdMember, type MemberReach } from '../cluster/members.js';
import type { MemberApi } from '../cluster/record.js';
import type { Finding } from './finding.js';

type Service = 'consul' | 'etcd';

/** Ports that the API has by default, and those that something else of the service has. */
const ports = {
  etcd: { usual: [2379], others: [2380] },
  consul: { usual: [8500, 8501], others: [8300, 8301, 8302, 8502, 8503, 8600] },
} as const satisfies Record<Service, unknown>;

/** A machine asks itself within milliseconds; a port that is something else's may keep whoever asks waiting (ms). */
const answerMs = 4_000;

/** Where the API of a member may be, by what its process listens on: the usual ports first, and loopback before other addresses. Pure. */
export function apiPlaces(service: Service, listens: readonly Listening[]): readonly Listening[] {
  const usual: readonly number[] = ports[service].usual;
  const others: readonly number[] = ports[service].others;
  const local = listens
    .filter(({ port }) => !others.includes(port))
    .map(({ host, port }) => ({
      host: /^(0\.0\.0\.0|::|127\.\d+\.\d+\.\d+)$/.test(host) ? '127.0.0.1' : host,
      port,
    }));
  const rank = ({ host, port }: Listening): number =>
    (usual.includes(port) ? usual.indexOf(port) : usual.length) * 2 + Number(host !== '127.0.0.1');
  const sorted = local.toSorted((one, other) => rank(one) - rank(other) || one.port - other.port);
  return sorted.filter((one, at) => sorted.findIndex(({ port }) => port === one.port) === at);
}

/** Node.js tells the addresses of a certificate to who asks by address, and the names to who asks by name. */
const namesTried = 3;

/**
 * A name by which a certificate can be checked, out of what Node.js says of one that has another; null where it says something else.
 * The address is that of the machine itself, inside a session that is to no other. Pure.
 */
export function nameInCertificate(because: string): string | null {
  if (!because.includes("does not match certificate's altnames")) return null;
  const [, address] = /is not in the cert's list: ([\d.:a-f]+)/i.exec(because) ?? [];
  const [, name] = /(?:DNS:|cert's CN: )([^\s,]+)/.exec(because) ?? [];
  // Any host of a domain will do for a certificate of all.
  return address ?? name?.replace(/^\*\./, 'member.') ?? 'localhost';
}

/** The API of a member, or why it was not found. */
export type ApiFound =
  | { readonly kind: 'api'; readonly api: MemberApi }
  | { readonly kind: 'none'; readonly finding: Finding };

/** Asks everything that a member listens on, without and with TLS, for something that needs no rights. */
export async function findApi(
  service: Service,
  listens: readonly Listening[],
  reach: Omit<MemberReach, 'nodes'>,
  node: string,
): Promise<ApiFound> {
  const places = apiPlaces(service, listens);
  const said: string[] = [];
  for (const place of places) {
    for (const scheme of ['http', 'https'] as const) {
      let api: MemberApi = { scheme, ...place };
      let because: string | null = null;
      for (let tried = 0; tried <= namesTried; tried += 1) {
        because = await answers(service, { ...reach, nodes: [{ name: node, api }] }, node);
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

/** Null, or why there was no answer. */
async function answers(service: Service, reach: MemberReach, node: string): Promise<string | null> {
  const options = { deadlineMs: answerMs };
  try {
    if (service === 'etcd')
      await (await etcdMember({ ...reach, access: withoutLogin(reach.access) }, node)).versions(options);
    else await (await consulMember(reach, node)).statusLeader(options);
    return null;
  } catch (error) {
    return reasonOf(error);
  }
}

/** The page with the versions asks for no login, and a login asks for the gateway. */
function withoutLogin({ tls }: MemberAccess): MemberAccess {
  return { tls };
}

const variables = {
  etcd: { ca: 'ETCDCTL_CACERT', own: 'ETCDCTL_CERT and ETCDCTL_KEY' },
  consul: { ca: 'CONSUL_CACERT', own: 'CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY' },
} as const;

/** Why no API was found, with the variable that is missing where a certificate is. Pure. */
export function notFound(service: Service, node: string, said: readonly string[]): Finding {
  const all = said.join('; ').replaceAll(/\s+/g, ' ');
  const { ca, own } = variables[service];
  const isUnknown = /self.signed|unable to (get|verify)|unknown (ca|authority)/i.test(all);
  const wantsOurs = /certificate required|bad certificate|handshake failure|certificate_required/i.test(all);
  const next = isUnknown
    ? `Set ${ca} to the file with the authority's certificate.`
    : wantsOurs
      ? `Set ${own} to the files of a client certificate and its key.`
      : /administratively prohibited|open failed/i.test(all)
        ? 'Allow tunnels in the SSH server of the machines: AllowTcpForwarding yes.'
        : undefined;
  const says =
    said.length === 0 ? `${service} listens on no port.` : `the API of ${service} does not answer: ${all}.`;
  return { kind: 'refused', reason: 'api-unreachable', node, says, ...(next === undefined ? {} : { next }) };
}

/** etcd answers, and not to this call: it was started from a configuration file, and has no JSON gateway. */
export function isWithoutGateway(error: unknown): boolean {
  return error instanceof EtcdRefused && /^404\b/.test(error.says);
}

/** What went wrong, without the name of who was asked. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return 'reason' in error && typeof error.reason === 'string' ? error.reason : error.message;
}
