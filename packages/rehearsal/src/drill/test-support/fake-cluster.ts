import type { ClusterStatus, NextStep } from '@moult/operator/internal/api';
import { sleepOn } from '@moult/operator/internal/traffic';
import { FakeClock } from '@moult/operator/internal/traffic/testing';
import type { DrillStep } from '@moult/report/internal';
import type { Answer, ClientCredentials } from '@moult/service';
import { playStory } from '../play-story.js';
import type { CommandEnd, DrillClients, DrillFaults, DrillOperator } from '../ports.js';

const nodes = ['kv-1', 'kv-2', 'kv-3'];

const everyCapability = { rebuild: {}, rotations: {}, backup: {}, access: { renewPasswords: {} } };

function formatStep(command: string, args = ''): NextStep {
  return { command, args: args.split(' ').filter(Boolean), text: `moult ${command} ${args}`.trim() };
}

/** A command of the fake. It may print lines, and returns the fields of its end that differ from a success. */
type FakeCommand = (step: NextStep, say: (line: string) => void) => Partial<CommandEnd> | undefined;

/** A cluster in memory whose commands behave well, until a test replaces one. */
export class FakeCluster {
  readonly clock: FakeClock = new FakeClock();
  readonly replicas: Map<string, Set<string>> = new Map(nodes.map((node) => [node, new Set()]));
  /** The command that cures each unhealthy node. */
  readonly faulty: Map<string, NextStep | null> = new Map();
  /** The passwords that work, with their applications. */
  logins: Map<string, string> = new Map();
  listed: Set<string> = new Set();
  authority = 'old';
  /** The CA of the members' certificates. */
  signer = 'old';
  /** The number of the oldest client that the cluster still serves. */
  oldestServed = 0;
  clientsOpened = 0;
  canDelete = true;
  /** The stored secrets. */
  readonly secrets: Map<string, string> = new Map([
    ['ca', 'old'],
    ['password', 'old'],
  ]);
  /** The options of each `access issue`, by application. */
  readonly issuedWith: Map<string, readonly string[] | undefined> = new Map();
  /** How long (ms) the command of this name continues after it has taken effect. */
  readonly lingerMs: Map<string, number> = new Map();
  /** Decides whether an attempt to log in times out. */
  isTimedOut: (files: ClientCredentials) => boolean = () => false;
  /** How much earlier (ms) than its command a backup is dated. */
  backdateMs = 0;
  dataRepairs: NonNullable<ClusterStatus['dataRepairs']> = [];
  readonly omissions: DrillClients['omissions'][number][] = [];
  service: object = everyCapability;
  readonly stop: AbortController = new AbortController();
  #backup = { at: '', keys: new Set<string>(), logins: new Map<string, string>() };
  #issued = 0;

  readonly commands: Record<string, FakeCommand> = {
    replace: ({ args }) => {
      const keys = [...this.replicas].flatMap(([node, held]) => (this.faulty.has(node) ? [] : [...held]));
      for (const node of args.filter((arg) => this.faulty.delete(arg)))
        this.replicas.set(node, new Set(keys));
      return undefined;
    },
    'renew-certificates': ({ args }) => {
      if (args.includes('--applications-ready')) this.signer = this.authority = 'new';
      this.secrets.set(args.includes('--passwords') ? 'password' : 'ca', 'new');
      if (args.length > 0) return undefined;
      this.authority = 'old new';
      const next = formatStep('renew-certificates', '--applications-ready');
      return { exitCode: 4, reasons: ['applications-not-ready'], next };
    },
    backup: ({ args }) => {
      if (args.includes('list')) return undefined;
      const at = new Date(this.clock.now() - this.backdateMs).toISOString();
      this.#backup = { at, keys: new Set(this.replicas.get('kv-1')), logins: new Map(this.logins) };
      return undefined;
    },
    access: ({ args: [, name = ''] }) => {
      this.listed.delete(name);
      this.logins = new Map([...this.logins].filter(([, application]) => application !== name));
      return undefined;
    },
    restore: (_, say) => {
      const { at, keys, logins } = this.#backup;
      this.faulty.clear();
      for (const node of nodes) this.replicas.set(node, new Set(keys));
      this.logins = new Map([...logins].filter(([, application]) => this.listed.has(application)));
      const lost = [...this.listed].filter((name) => ![...this.logins.values()].includes(name));
      for (const name of lost) say(`Issue it again: ${formatStep('access', `issue ${name}`).text}`);
      for (const name of lost) this.listed.delete(name);
      return { announced: [`Writes after ${at} are lost.`] };
    },
  };

  /** Makes a command do more, or end otherwise. */
  afterCommand(name: string, more: FakeCommand): void {
    const original = this.commands[name];
    this.commands[name] = (step, say) => ({ ...original?.(step, say), ...more(step, say) });
  }

  /** Plays the whole story in simulated time. */
  async play(): Promise<readonly DrillStep[]> {
    let hasEnded = false as boolean;
    const played = playStory({
      service: this.service,
      nodes,
      seed: 1,
      operator: this.#operator,
      faults: this.#faults,
      clients: this.#clients,
      clock: this.clock,
      signal: this.stop.signal,
      say: () => undefined,
      beginPhase: () => undefined,
    });
    const end = (): void => void (hasEnded = true);
    played.then(end, end);
    while (!hasEnded) await this.clock.pass(1_000);
    return played;
  }

  readonly #operator: DrillOperator = {
    formatStep,
    run: async (step) => {
      await new Promise<void>((resolve) => void this.clock.after(2_000, resolve));
      const said: string[] = [];
      const end = this.commands[step.command ?? '']?.(step, (line) => said.push(line));
      const lingerMs = this.lingerMs.get(step.command ?? '');
      if (lingerMs !== undefined) await sleepOn(this.clock, lingerMs);
      return { step, exitCode: 0, reasons: [], message: null, next: null, said, announced: [], ...end };
    },
    status: () =>
      Promise.resolve({
        verdict: this.faulty.size === 0 ? 'healthy' : 'critical',
        findings: [],
        situation: 'created',
        run: null,
        dataRepairs: this.dataRepairs,
        nodes: nodes.map((node) => ({ node, instance: '', version: '', isHealthy: !this.faulty.has(node) })),
        next: [...this.faulty.values()][0] ?? null,
      } satisfies ClusterStatus),
    publishesAuthority: (authority) => Promise.resolve(this.authority.includes(authority)),
    readSecrets: () => Promise.resolve(new Map(this.secrets)),
    issueAccess: (application, options) => {
      this.issuedWith.set(application, options);
      const password = String((this.#issued += 1));
      this.logins.set(password, application);
      this.listed.add(application);
      return Promise.resolve({ password, 'ca.pem': this.authority });
    },
    listAccess: () => Promise.resolve([...this.listed].map((name) => ({ name, may: '', ends: null }))),
    listBackups: () =>
      Promise.resolve([{ id: '1', environment: '', serviceVersion: '', at: this.#backup.at, expires: '' }]),
    outputs: () =>
      Promise.resolve({ region: '', vpcId: '', addresses: {}, endpoints: [], authority: this.authority }),
  };

  readonly #faults: DrillFaults = {
    findLeader: () => Promise.resolve('kv-2'),
    terminate: (node) => this.#fail([node], formatStep('replace', node)),
    cutPower: (node) => this.#fail([node], formatStep('replace', node)),
    damageData: (damaged) => {
      for (const node of damaged) this.replicas.set(node, new Set());
      const isOne = damaged.length === 1;
      return this.#fail(
        damaged,
        isOne ? formatStep('replace', `${damaged.join()} --rebuild`) : formatStep('backup', 'list'),
      );
    },
  };

  #fail(failed: readonly string[], cure: NextStep): Promise<void> {
    for (const node of failed) this.faulty.set(node, cure);
    return Promise.resolve();
  }

  readonly #clients: DrillClients = {
    prefix: 'key-',
    omissions: this.omissions,
    connect: (files) => {
      const number = (this.clientsOpened += 1);
      const send = (kind: 'add' | 'delete') => (key: string) =>
        number < this.oldestServed ? refuse('the client is too old') : this.#write(files, kind, key);
      return Promise.resolve({
        put: send('add'),
        delete: this.canDelete ? send('delete') : undefined,
        [Symbol.asyncDispose]: () => Promise.resolve(),
      });
    },
    tryLogin: async (files, key) => [
      await (this.isTimedOut(files) ? refuse('timeout') : this.#write(files, 'add', key)),
    ],
    readCopies: () =>
      Promise.resolve({ factor: nodes.length, keysByReplica: structuredClone(this.replicas) }),
  };

  #write(files: ClientCredentials, kind: 'add' | 'delete', key: string): Promise<Answer<null>> {
    if (this.faulty.size > 1) return refuse('no quorum');
    if (files['ca.pem']?.includes(this.signer) !== true) return refuse('unknown authority');
    if (!this.logins.has(files['password'] ?? '')) return refuse('wrong password');
    for (const [node, keys] of this.replicas) if (!this.faulty.has(node)) keys[kind](key);
    return Promise.resolve({ kind: 'ok', result: null });
  }
}

function refuse(because: string): Promise<Answer<null>> {
  return Promise.resolve({ kind: 'failed', because });
}
