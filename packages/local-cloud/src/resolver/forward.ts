import { createSocket } from 'node:dgram';
import { getServers } from 'node:dns';
import { connect, isIPv6 } from 'node:net';

/** Returns the upstream DNS servers. */
export type Upstreams = () => readonly string[];

/** The timeout per upstream server. Clients retry after five seconds (resolv.conf(5)), so two servers must fit in that time. */
const perServerMs = 2000;

/** The host's configured DNS servers. */
export const hostServers: Upstreams = getServers;

/** Forwards a query to the upstream servers in turn; undefined if none responds. */
export async function forwardQuery(
  query: Buffer,
  over: 'udp' | 'tcp',
  upstreams: Upstreams,
): Promise<Buffer | undefined> {
  for (const server of upstreams().slice(0, 2)) {
    const answer = await (over === 'udp' ? askUdp : askTcp)(query, target(server));
    if (answer !== undefined) return answer;
  }
  return undefined;
}

interface Target {
  readonly host: string;
  readonly port: number;
}

/** Parses a DNS server as Node.js formats it: a port other than 53 follows the address, and an IPv6 address is then in brackets. */
function target(server: string): Target {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(server) ?? [];
  return port === undefined
    ? { host: server, port: 53 }
    : { host: bracketed ?? plain ?? '', port: Number(port) };
}

function askUdp(query: Buffer, { host, port }: Target): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
    const end = (answer: Buffer | undefined) => {
      clearTimeout(timer);
      socket.close();
      resolve(answer);
    };
    const timer = setTimeout(() => end(undefined), perServerMs);
    socket.once('error', () => end(undefined));
    socket.on('message', (answer) => {
      // Ignore responses whose id does not match the query, since they may be spoofed.
      if (answer.length > 2 && answer.readUInt16BE(0) === query.readUInt16BE(0)) end(answer);
    });
    // A callback of `connect` would also be called after a failure, instead of the error listener.
    socket.once('connect', () => socket.send(query));
    socket.connect(port, host);
  });
}

function askTcp(query: Buffer, { host, port }: Target): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: perServerMs });
    let seen = Buffer.alloc(0);
    const end = (answer: Buffer | undefined) => {
      socket.destroy();
      resolve(answer);
    };
    socket.once('error', () => end(undefined)).once('timeout', () => end(undefined));
    socket.once('close', () => end(undefined));
    socket.on('data', (chunk: Buffer) => {
      seen = Buffer.concat([seen, chunk]);
      if (seen.length >= 2 && seen.length >= 2 + seen.readUInt16BE(0)) end(seen.subarray(2));
    });
    socket.write(framed(query));
  });
}

/** Prefixes a DNS message with its two-byte length, for TCP (RFC 1035, 4.2.2). */
export function framed(message: Buffer): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.length, 0);
  return Buffer.concat([length, message]);
}
