import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import type { ClusterConnection, NodeScript, ScriptResult } from '@moult/service';
import { stringify } from 'yaml';
import { type LoadedDescription, parseDescription } from '../format/load.js';
import { lockFolder } from '../members/command.js';

/** Only root can create the real folder. */
const testLockFolder = join(tmpdir(), `moult-calls-${String(userInfo().uid)}`);

/** The description of the made-up service in `LedgerCluster`. */
export const ledger = {
  server: { process: 'ledgerd', openFile: 'books.db', port: 7000 },
  upgrades: ['1.9 -> 1.10'],
  electionTimeout: '2s',
  http: { headers: { 'X-Token': '{secret.LEDGER_TOKEN}' } },
  ask: { status: { get: '/status' } },
  version: 'status.version',
  leader: 'status.leader',
  voters: ['status.peers[voter=true].url'],
  position: 'status.index',
  member: 'status.id',
  same: 'status.cluster',
  healthy: [{ 'status.ok': true }],
  requires: [{ value: 'status.cleanup', is: false, because: 'it would remove members' }],
  handOver: { put: '/lead?to={to}' },
  marker: {
    write: { put: '/marker', json: { value: '{marker}' } },
    read: { get: '/marker', value: 'value' },
  },
  snapshot: { get: '/snapshot', inspect: 'gzip' },
};

/** Parses a text as the file `ledger.moult.yaml`. */
export function parsed(content: string | Uint8Array): LoadedDescription {
  return parseDescription({ name: 'ledger', path: '/team/ledger.moult.yaml' }, Buffer.from(content));
}

/** The `ledger` description with some keys changed. Undefined removes a key. */
export function described(changes: Record<string, unknown> = {}): LoadedDescription {
  return parsed(stringify({ ...ledger, ...changes }));
}

export const token = `s3cret'"$x`;
export const nodes = ['ip-10-0-0-1', 'ip-10-0-0-2', 'ip-10-0-0-3'] as const;

const addressOf = (node: string): string => node.slice(3).replaceAll('-', '.');

/** Three members behind one HTTP server on loopback. Their commands run in a real shell on this machine. */
export class LedgerCluster implements AsyncDisposable {
  leader = '10.0.0.1';
  snapshot: Buffer = gzipSync('all books');
  marker = '{}';
  index = 40;
  /** Fields of the status that differ on the second member. */
  second: Record<string, unknown> = {};
  /** Overrides the second member's responses. */
  intercept: ((response: ServerResponse) => void) | null = null;
  readonly requests: string[] = [];
  readonly scripts: NodeScript[] = [];
  readonly secrets = new Map([['LEDGER_TOKEN', token]]);
  readonly #server = createServer((request, response) => void this.#serve(request, response));

  async connect(): Promise<ClusterConnection> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = this.#server.address() as AddressInfo;
    const dial = () => Promise.resolve(connect(port, '127.0.0.1'));
    return {
      nodes,
      now: Date.now,
      forward: () => Promise.resolve(dial),
      secrets: () => Promise.resolve(this.secrets),
      run: (_, script) => this.#run(script),
      adopted: {
        addresses: new Map(nodes.map((node) => [node, addressOf(node)])),
        endpoint: (node) =>
          Promise.resolve({ address: { scheme: 'http', host: addressOf(node), port: 7000 }, dial }),
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
  }

  #run(script: NodeScript): Promise<ScriptResult> {
    this.scripts.push(script);
    return new Promise((resolve) => {
      const child = execFile('sh', ['-s', '--', ...(script.arguments ?? [])], (_, stdout, stderr) =>
        resolve({ code: child.exitCode ?? 1, stdout, stderr }),
      );
      child.stdin?.end(script.text.replaceAll(lockFolder, testLockFolder));
    });
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { hostname, pathname, searchParams } = new URL(
      `http://${request.headers.host ?? ''}${request.url ?? ''}`,
    );
    const [body, isSecond] = [await text(request), hostname === '10.0.0.2'];
    this.requests.push(`${hostname} ${request.method ?? ''} ${pathname}`);
    if (request.headers['x-token'] !== token) response.writeHead(403).end('permission denied');
    else if (isSecond && this.intercept !== null) this.intercept(response);
    else if (pathname === '/status')
      response.end(JSON.stringify({ ...this.#status(hostname), ...(isSecond && this.second) }));
    else if (pathname === '/snapshot') response.end(this.snapshot);
    else {
      this.leader = searchParams.get('to') ?? this.leader;
      this.marker = body === '' ? this.marker : body;
      response.end(this.marker);
    }
  }

  #status(id: string): object {
    const peers = [1, 2, 3, 4].map((host) => ({
      url: `https://10.0.0.${String(host)}:7001`,
      voter: host < 4,
    }));
    return {
      ok: true,
      version: 'v1.9.2',
      leader: `${this.leader}:7001`,
      peers,
      index: this.index,
      id,
      cluster: 'c-1',
      cleanup: false,
    };
  }
}
