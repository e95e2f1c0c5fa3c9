import { connect, type PeerCertificate } from 'node:tls';
import { MemberContainer } from '@moult/member-fixture';
import { GenericContainer, Wait } from 'testcontainers';
import { consulImage } from './consul-image.js';
import { leftovers } from './leftovers.js';

/** The inputs for starting an application's client agent. */
export interface ClientAgentSpec {
  readonly address: string;
  /** The result of `agentConfiguration`. */
  readonly configuration: object;
  /** The servers' CA certificate, as PEM. */
  readonly authority: string;
}

/** A Consul client agent in a container, with the files that an application is issued. */
export class ClientAgent extends MemberContainer implements AsyncDisposable {
  static async start({ address, configuration, authority }: ClientAgentSpec): Promise<ClientAgent> {
    const started = await new GenericContainer(await consulImage())
      .withName(leftovers.name('agent'))
      .withNetworkMode('host')
      .withCopyContentToContainer([
        { target: '/etc/consul.d/agent.json', content: JSON.stringify(configuration) },
        { target: '/etc/consul.d/ca.pem', content: authority },
      ])
      .withCommand([
        ...[
          'agent',
          '-config-dir',
          '/etc/consul.d',
          '-data-dir',
          '/data',
          '-bind',
          address,
          '-client',
          address,
        ],
        ...['-dns-port', '-1', '-https-port', '8501'],
      ])
      // Wait for any output, because the agent logs more only after it has received a certificate.
      .withWaitStrategy(Wait.forLogMessage(/./))
      .start();
    return new ClientAgent(started);
  }

  /** The agent's complete log. */
  async said(): Promise<string> {
    return (await (await this.engine()).logs({ stdout: true, stderr: true })).toString();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.remove();
  }
}

/** The certificate that an agent currently serves, or null while it is not listening. */
export function certificateOf(address: string): Promise<PeerCertificate | null> {
  return new Promise((resolve) => {
    // The certificate is only inspected, so it need not be verified.
    const socket = connect({ host: address, port: 8501, rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate());
      socket.destroy();
    });
    socket.once('error', () => resolve(null));
  });
}
