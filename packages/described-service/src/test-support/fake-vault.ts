import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { ClusterConnection } from '@moult/service';
import { nodeName } from '../members/addresses.js';

const addressOf = (host: number): string => `10.0.0.${String(host)}`;

/** An entry of Vault's Raft configuration. */
export function toServer(host: number, voter = true): { node_id: string; address: string; voter: boolean } {
  return { node_id: `id-${String(host)}`, address: `${addressOf(host)}:8201`, voter };
}

/** The members of a Vault cluster at 10.0.0.1 and the following addresses, behind one HTTP server on loopback. */
export class FakeVault implements AsyncDisposable {
  version = '1.21.4';
  /** The last number of the active member's address, or 0 if none is active. */
  active = 1;
  servers: ReturnType<typeof toServer>[] = [1, 2, 3, 4].map((host) => toServer(host));
  autopilot: object = { cleanup_dead_servers: true, disable_upgrade_migration: false };
  zone: string | undefined;
  /** The token's capabilities on every path. Null denies the query. */
  rights: readonly string[] | null = ['root'];
  /** Whether it acknowledges changes without making them. */
  ignoresChanges = false;
  /** The requests that change the cluster. */
  readonly changes: string[] = [];
  readonly paths: Set<string> = new Set();
  readonly #server = createServer((request, response) => void this.#serve(request, response));

  /** Connects to the members with these last numbers of their addresses. */
  async connect(hosts: readonly number[]): Promise<ClusterConnection> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = this.#server.address() as AddressInfo;
    const dial = () => Promise.resolve(connect(port, '127.0.0.1'));
    const addresses = new Map(hosts.map(addressOf).map((address) => [nodeName(address), address]));
    return {
      nodes: [...addresses.keys()],
      now: Date.now,
      forward: () => Promise.resolve(dial),
      secrets: () => Promise.resolve(new Map()),
      adopted: {
        addresses,
        endpoint: (node) => {
          const host = node.slice(3).replaceAll('-', '.');
          return Promise.resolve({ address: { scheme: 'http', host, port: 8200 }, dial });
        },
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { hostname, pathname } = new URL(`http://${request.headers.host ?? ''}${request.url ?? ''}`);
    const [path, body] = [pathname.replace(/^\/v1\/sys\/(storage\/raft\/)?/, ''), await text(request)];
    this.paths.add(path);
    if (path === 'step-down' || path === 'remove-peer') {
      this.changes.push(`${hostname} ${path} ${body}`.trim());
      if (!this.ignoresChanges) this.#change(path, body);
      response.writeHead(204).end();
      return;
    }
    const answer = this.#answer(path, hostname);
    response.writeHead(answer === undefined ? 403 : 200).end(JSON.stringify(answer));
  }

  #change(path: string, body: string): void {
    if (path === 'step-down') this.active = this.active === 1 ? 2 : 1;
    else this.servers = this.servers.filter(({ node_id }) => body !== JSON.stringify({ server_id: node_id }));
  }

  #answer(path: string, address: string): object | undefined {
    const { version, rights, servers } = this;
    const standby = address !== addressOf(this.active);
    return {
      health: { version, standby, sealed: false, ha_connection_healthy: true, cluster_id: 'c-1' },
      'seal-status': { recovery_seal: true },
      leader: {
        leader_cluster_address: this.active === 0 ? '' : `https://${addressOf(this.active)}:8201`,
        raft_applied_index: 40,
      },
      configuration: { data: { config: { servers } } },
      'autopilot/configuration': { data: this.autopilot },
      'autopilot/state': { data: { servers: { 'id-1': { redundancy_zone: this.zone } } } },
      'capabilities-self':
        rights === null
          ? undefined
          : { data: { 'sys/storage/raft/remove-peer': rights, 'sys/step-down': rights } },
    }[path];
  }
}
