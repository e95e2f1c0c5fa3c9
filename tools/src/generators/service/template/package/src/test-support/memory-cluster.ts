import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { type Duplex, duplexPair } from 'node:stream';
import { json } from 'node:stream/consumers';
import type { ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import type { Subject } from '@moult/rolling-upgrade/conformance';
import type { ServiceDefinition } from '@moult/service';

interface Member {
  readonly name: string;
  state: 'running' | 'stopped' | 'frozen';
  /** The member that this node's tunnel leads to. */
  route: string;
  /** The member's log index while replication to it is suspended; otherwise null. */
  heldAt: number | null;
}

/** The fields of all requests. */
type Input = Record<'prefix' | 'key' | 'value' | 'to', string> & { readonly upTo: number };

/** Three members in memory that serve the placeholder API. Replace it with a real cluster. */
export class MemoryCluster implements Subject {
  readonly nodes: readonly string[] = ['node-1', 'node-2', 'node-3'];
  readonly settleMs = 0;
  readonly now: () => number = Date.now;
  readonly driver: ServiceDriver;
  readonly #members = this.nodes.map((name): Member => ({
    name,
    state: 'running',
    route: name,
    heldAt: null,
  }));
  readonly #log: [key: string, value: string][] = [];
  #leader: string | null = 'node-1';
  #term = 1;

  constructor(service: ServiceDefinition, rules: ServiceRules) {
    const connection = {
      nodes: this.nodes,
      now: this.now,
      forward: (node: string) => Promise.resolve(() => Promise.resolve(this.#dial(node))),
      secrets: () => Promise.resolve(new Map<string, string>()),
    };
    this.driver = service.driver({ connection, rules, snapshots: tmpdir() });
  }

  readonly stop: Subject['stop'] = (node) => this.#change(node, { state: 'stopped' });
  readonly start: Subject['start'] = (node) => this.#change(node, { state: 'running' });
  readonly freeze: Subject['freeze'] = (node) => this.#change(node, { state: 'frozen' });
  readonly thaw: Subject['thaw'] = this.start;
  readonly misroute: Subject['misroute'] = (node, to) => this.#change(node, { route: to ?? node });
  readonly wait: Subject['wait'] = () => Promise.resolve();

  holdBack(node: string, entries: number): Promise<void> {
    const heldAt = entries === 0 ? null : this.#log.length;
    for (let at = 0; at < entries; at += 1) this.#log.push([`filler/${at}`, '']);
    return this.#change(node, { heldAt });
  }

  /** Changes a member, then holds an election if necessary. */
  #change(node: string, change: Partial<Member>): Promise<void> {
    Object.assign(this.#member(node), change);
    const running = this.#members.filter(({ state }) => state === 'running').map(({ name }) => name);
    if (running.length * 2 <= this.nodes.length) this.#elect(null);
    else if (!running.includes(this.#leader ?? '')) this.#elect(running[0] ?? null);
    return Promise.resolve();
  }

  #elect(leader: string | null): void {
    this.#leader = leader;
    this.#term += 1;
  }

  #dial(node: string): Duplex {
    const member = this.#member(this.#member(node).route);
    if (member.state === 'stopped') throw new Error('connection refused');
    const [near, far] = duplexPair();
    if (member.state === 'frozen') return near;
    createServer((request, response) => {
      void json(request)
        .then((input) => response.end(JSON.stringify(this.#respond(member, request.url, input as Input))))
        .catch((error: unknown) => response.writeHead(503).end((error as Error).message));
    }).emit('connection', far);
    return near;
  }

  #respond({ name, heldAt }: Member, path: string | undefined, input: Input): unknown {
    const log = this.#log.slice(0, heldAt ?? undefined);
    const cluster = { term: this.#term, leader: this.#leader, voters: this.nodes };
    if (path === '/status') return { ...cluster, name, version: '1.0.0', appliedIndex: log.length };
    if (path === '/read') return Object.fromEntries(log.filter(([key]) => key.startsWith(input.prefix)));
    if (path === '/digest')
      return createHash('sha256')
        .update(JSON.stringify(log.slice(0, input.upTo)))
        .digest('hex');
    if (this.#leader !== name) throw new Error('not the leader');
    if (path === '/write') {
      const first = log.findIndex(([key]) => key === input.key);
      return first >= 0 ? first + 1 : this.#log.push([input.key, input.value]);
    }
    this.#elect(input.to);
    return null;
  }

  #member(node: string): Member {
    const member = this.#members.find(({ name }) => name === node);
    if (member === undefined) throw new Error(`unknown node ${node}`);
    return member;
  }
}
