import { connect, createServer, type Server, type Socket } from 'node:net';
import { createSecureContext, TLSSocket } from 'node:tls';
import type { EndpointCertificate } from './endpoint-certificate.js';
import type { BridgeService } from './network-host.js';
import { addRule } from './firewall.js';
import { ruleComment } from './names.js';

/** The first byte of a TLS handshake, with which no HTTP request begins. */
const handshakeRecord = 0x16;

/** Creates a server that passes HTTP and HTTPS to a loopback port. Some S3 clients, such as pgBackRest, require HTTPS. */
export function createProxy(targetPort: number, certificate: EndpointCertificate): Server {
  const secureContext = createSecureContext(certificate);
  const pass = (guest: Socket): void => {
    const endpoint = connect(targetPort, '127.0.0.1');
    guest.on('error', () => endpoint.destroy()).pipe(endpoint);
    endpoint.on('error', () => guest.destroy()).pipe(guest);
  };
  return createServer({ noDelay: true }, (guest) => {
    guest.on('error', () => guest.destroy());
    // The endpoint closes idle connections, but it does not see one that sends nothing.
    guest.setTimeout(60_000, () => guest.destroy());
    guest.once('data', (first: Buffer) => {
      guest.setTimeout(0).pause().unshift(first);
      pass(first[0] === handshakeRecord ? new TLSSocket(guest, { isServer: true, secureContext }) : guest);
    });
  });
}

/** Proxies the loopback-only endpoint on the VPC's router address, with the same port, so that only that VPC's instances can reach it. */
export function endpointProxy(
  cloudId: string,
  certify: (address: string) => Promise<EndpointCertificate>,
  port: number,
  targetPort: number = port,
): BridgeService {
  return async (network) => {
    const server = createProxy(targetPort, await certify(network.gateway));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(port, network.gateway, resolve);
    });
    server.unref();
    const match = [
      '-i',
      network.bridge,
      '-p',
      'tcp',
      '-d',
      network.gateway,
      '--dport',
      String(port),
      '-j',
      'ACCEPT',
    ];
    await addRule(
      { table: 'filter', chain: 'INPUT', match, place: 'first' },
      ruleComment(cloudId, network.vpcId),
    );
    return {
      [Symbol.asyncDispose]: () => new Promise((resolve) => server.close(() => resolve())),
    };
  };
}
