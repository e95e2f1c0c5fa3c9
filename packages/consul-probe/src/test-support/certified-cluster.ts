import { X509Certificate } from 'node:crypto';
import { describeStep } from '@moult/service/internal';
import { type SecretStore, CommandFailed, type RotationContext, type Rotation } from '@moult/service';
import { consulAccess } from '../access/consul-access.js';
import { readAuthority } from '@moult/member-probe/internal/certificates';
import { replaceAuthority } from '../service/authority-replacement.js';
import { certificatesFrom } from '../service/server-certificates.js';
import { description } from './layout.js';

/** The fixed time at which test certificates are issued (ms since the epoch). */
export const now: number = Date.parse('2026-06-01');

const { nodes } = description;
const { authority, pair } = consulAccess.secretNames.servers;

const issueShop = 'npx infra-v3 access issue shop';

/** The CA rotation under test, with its waiting time set to zero. */
export const replacement: Rotation = replaceAuthority(0);

type Direction = 'forward' | 'back';

class Killed extends Error {}

/** A secret store that keeps every readable version, and calls `onWrite` after each write. */
export class Store {
  readonly path = '/moult/prod/consul';
  readonly versions: Map<string, readonly string[]>;
  onWrite: () => void = () => undefined;

  constructor(kept: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>()) {
    this.versions = new Map(kept);
  }

  get(name: string): string {
    return this.versions.get(name)?.at(-1) ?? '';
  }

  list(): Promise<readonly string[]> {
    return Promise.resolve([...this.versions.keys()].sort());
  }

  read(names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const absent = names.filter((name) => !this.versions.has(name));
    if (absent.length > 0) return Promise.reject(new Error(`there is no secret ${absent.join(', ')}`));
    return Promise.resolve(new Map(names.map((name) => [name, this.get(name)])));
  }

  async ensure(name: string, make: () => string): Promise<'created' | 'found'> {
    if (this.versions.has(name)) return 'found';
    await this.replace(name, make());
    return 'created';
  }

  async replace(name: string, value: string): Promise<void> {
    this.versions.set(name, [...(this.versions.get(name) ?? []), value]);
    await Promise.resolve().then(this.onWrite);
  }

  async delete(names: readonly string[]): Promise<void> {
    for (const name of names) this.versions.delete(name);
    await Promise.resolve().then(this.onWrite);
  }
}

/** The files that a server or an application has loaded: its trusted CAs and its own certificate. */
interface Files {
  readonly trusts: string;
  readonly shows: string;
}

const answers = new Map<string, boolean>();

/** Whether a CA trusted by the first party has signed the second party's certificate. */
export function accepts({ trusts }: Files, { shows }: Files): boolean {
  const known = answers.get(trusts + shows);
  if (known !== undefined) return known;
  const shown = new X509Certificate(shows.slice(shows.indexOf('-----BEGIN CERTIFICATE')));
  const each = trusts.match(/-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g) ?? [];
  const isSigned = each
    .map((one) => new X509Certificate(one))
    .some((one) => shown.checkIssued(one) && shown.verify(one.publicKey));
  answers.set(trusts + shows, isSigned);
  return isSigned;
}

/** The progress of the CA rotation, as the command records it. */
interface Noted {
  readonly stage: string | null;
  readonly writing: { readonly to: string | null } | null;
}

/** A simulated cluster with one application. Its servers may restart after any write to the secret stores. */
export class CertifiedCluster {
  readonly servers: Store;
  readonly operators: Store;
  readonly has: Map<string, Files> = new Map<string, Files>();
  readonly refused: Set<string> = new Set<string>();
  /** How often the application was given new files. */
  issued = 0;
  writes = 0;
  killedAt = Infinity;
  noted: Noted = { stage: null, writing: null };
  #before: string;

  constructor(from: { readonly servers: Store; readonly operators: Store }) {
    this.servers = new Store(from.servers.versions);
    this.operators = new Store(from.operators.versions);
    this.#before = this.servers.get(authority);
    this.everyServerStarts();
    for (const store of [this.servers, this.operators]) store.onWrite = () => this.#written();
  }

  get place(): RotationContext {
    const operators = this.operators as unknown as SecretStore;
    const hints = { other: (command: string, args = '') => `npx infra-v3 ${command} ${args}`.trim() };
    return {
      description,
      now,
      typed: hints,
      suggest: (command: string, args?: string) => describeStep(hints.other(command, args)),
      operators: () => Promise.resolve(operators),
    } as unknown as RotationContext;
  }

  get secrets(): SecretStore {
    return this.servers as unknown as SecretStore;
  }

  everyServerStarts(): void {
    for (const { name } of nodes) {
      this.#start(name, this.servers.get(authority));
      this.#observe();
    }
  }

  #start(name: string, trusts: string): void {
    this.has.set(name, { trusts, shows: this.servers.get(pair(name)) });
  }

  /**
   * Simulates two server starts after a write to the secret store: one with the current secrets, and one with the CAs from just before the
   * write.
   */
  #written(): void {
    this.writes += 1;
    const [one, other] = [nodes[this.writes % 3], nodes[(this.writes + 1) % 3]];
    this.#start(one?.name ?? '', this.servers.get(authority));
    this.#start(other?.name ?? '', this.#before);
    this.#before = this.servers.get(authority);
    this.#observe();
    if (this.writes === this.killedAt) throw new Killed();
  }

  #observe(): void {
    for (const [one, files] of this.has)
      for (const [other, theirs] of this.has)
        if (!accepts(files, theirs)) this.refused.add(`${one} refuses ${other} after write ${this.writes}`);
  }

  /** Simulates `access issue` and a restart of the application with the new files. */
  async issue(): Promise<void> {
    const at = { secrets: this.secrets, operators: this.operators };
    const { signing, name: by, trusted } = await consulAccess.issuingAuthority(at);
    const onWrite = this.operators.onWrite;
    this.operators.onWrite = () => undefined;
    await consulAccess.keep(this.operators, { name: 'shop', prefix: 'shop/', ends: null, authority: by });
    this.operators.onWrite = onWrite;
    const subject = { name: 'shop', dns: [], ips: [], uses: ['client'] } as const;
    this.has.set('shop', { trusts: trusted, shows: await (await readAuthority(signing)).issue(subject) });
    this.issued += 1;
    this.#observe();
  }

  /** Runs the stages in order, as the command does, and issues access when a stage requires it. */
  async replace(direction: Direction): Promise<void> {
    do {
      this.everyServerStarts();
      const { stage: from, writing } = this.noted;
      const to = writing === null ? replacement.next(from, direction) : writing.to;
      const step = { from, to };
      if (writing === null)
        await replacement.check?.(this.secrets, step, this.place).catch(async (error: unknown) => {
          if (!(error instanceof CommandFailed) || error.next !== issueShop) throw error;
          await this.issue();
          await replacement.check?.(this.secrets, step, this.place);
        });
      this.noted = { stage: from, writing: { to } };
      await replacement.write(this.secrets, step, this.place);
      this.noted = { stage: to, writing: null };
    } while (this.noted.stage !== null);
    this.everyServerStarts();
  }

  /** Simulates a kill of the CA rotation at its nth write of a secret, runs `meanwhile`, and resumes from the recorded stage. */
  async killed(write: number, then: Direction, meanwhile?: () => Promise<void>): Promise<void> {
    this.killedAt = write;
    await this.replace('forward').catch(async (error: unknown) => {
      if (!(error instanceof Killed)) throw error;
      await meanwhile?.();
      // `create` and `upgrade` also ensure the secrets, which must not disturb the rotation.
      await consulAccess.ensureSecrets(this, { servers: nodes, mode: 'off' }, certificatesFrom(now, 'prod'));
      await this.replace(then);
    });
  }
}
