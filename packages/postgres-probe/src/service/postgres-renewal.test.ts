import { X509Certificate } from 'node:crypto';
import { describeStep } from '@moult/service/internal';
import { type SecretStore, CommandFailed, requireCapability, type RotationContext } from '@moult/service';
import { beforeAll, describe, expect, it } from 'vitest';
import { postgresRenewal } from './postgres-renewal.js';
import { postgres } from './index.js';

const nodes = [1, 2, 3].map((at) => ({
  name: `postgres-${String(at)}`,
  zone: 'a',
  serviceAddress: `10.7.${String(at)}.16`,
}));
const description = { environment: 'prod', cluster: 'postgres', nodes };
const now = Date.parse('2026-06-01');
const ready = 'npx infra-postgres-v2 renew-certificates --applications-ready';

type Direction = 'forward' | 'back';

class Killed extends Error {}

/** A secret store that calls a hook after every write. */
class Store {
  readonly path = '/moult/prod/postgres';
  readonly kept: Map<string, string>;
  onWrite: () => void = () => undefined;

  constructor(kept: ReadonlyMap<string, string> = new Map()) {
    this.kept = new Map(kept);
  }

  get(name: string): string {
    return this.kept.get(name) ?? '';
  }

  list(): Promise<readonly string[]> {
    return Promise.resolve([...this.kept.keys()]);
  }

  read(names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const absent = names.filter((name) => !this.kept.has(name));
    if (absent.length > 0) return Promise.reject(new Error(`there is no secret ${absent.join(', ')}`));
    return Promise.resolve(new Map(names.map((name) => [name, this.get(name)])));
  }

  async ensure(name: string, make: () => string): Promise<'created' | 'found'> {
    if (this.kept.has(name)) return 'found';
    await this.replace(name, make());
    return 'created';
  }

  async replace(name: string, value: string): Promise<void> {
    this.kept.set(name, value);
    await Promise.resolve().then(this.onWrite);
  }

  async delete(names: readonly string[]): Promise<void> {
    for (const name of names) {
      this.kept.delete(name);
      await Promise.resolve().then(this.onWrite);
    }
  }

  get secrets(): SecretStore {
    return this as unknown as SecretStore;
  }
}

const answers = new Map<string, boolean>();

/** Whether a CA in the first text has signed the certificate in the second. */
function trusts(authorities: string, certificate: string): boolean {
  const known = answers.get(authorities + certificate);
  if (known !== undefined) return known;
  const shown = new X509Certificate(certificate);
  const each = authorities.match(/-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g) ?? [];
  const isSigned = each.some((one) => shown.verify(new X509Certificate(one).publicKey));
  answers.set(authorities + certificate, isSigned);
  return isSigned;
}

/** A cluster whose nodes may start at any moment, and applications that read `ca.pem` once, when they start. */
class Cluster {
  readonly store: Store;
  readonly members: Map<string, { readonly trusts: string; readonly shows: string }> = new Map();
  applications: Set<string>;
  readonly refused: Set<string> = new Set<string>();
  readonly asked: string[] = [];
  writes = 0;
  killedAt = Infinity;
  readonly #heed: 'heeded' | 'ignored';
  #noted: { readonly stage: string | null; readonly writing: { readonly to: string | null } | null } = {
    stage: null,
    writing: null,
  };

  /** `heed`: whether the operator gives applications new files when the command asks for it. */
  constructor(kept: ReadonlyMap<string, string>, heed: 'heeded' | 'ignored' = 'heeded') {
    this.#heed = heed;
    this.store = new Store(kept);
    this.applications = new Set([this.store.get('client-ca')]);
    this.everyNodeStarts();
    this.store.onWrite = () => {
      this.writes += 1;
      this.#start(nodes[this.writes % 3]?.name ?? '');
      this.applications.add(this.store.get('client-ca'));
      this.#observe();
      if (this.writes === this.killedAt) throw new Killed();
    };
  }

  everyNodeStarts(): void {
    for (const { name } of nodes) {
      this.#start(name);
      this.#observe();
    }
  }

  #start(node: string): void {
    this.members.set(node, { trusts: this.store.get('client-ca'), shows: this.store.get(`server-${node}`) });
  }

  #observe(): void {
    for (const [node, { shows }] of this.members) {
      for (const [other, files] of this.members)
        if (!trusts(files.trusts, shows)) this.refused.add(`${other} refuses ${node}`);
      for (const file of this.applications)
        if (!trusts(file, shows)) this.refused.add(`an application refuses ${node}`);
    }
  }

  #place(applications: 'ready' | 'unknown'): RotationContext {
    const hints = {
      other: (command: string, args = '') => `npx infra-postgres-v2 ${command} ${args}`.trim(),
    };
    return {
      description,
      now,
      typed: hints,
      suggest: (command: string, args?: string) => describeStep(hints.other(command, args)),
      applications,
    } as unknown as RotationContext;
  }

  /** Runs the stages in order, as the command does. */
  async renew(direction: Direction): Promise<void> {
    do {
      this.everyNodeStarts();
      const { stage: from, writing } = this.#noted;
      const to = writing === null ? postgresRenewal.next(from, direction) : writing.to;
      const secrets = this.store.secrets;
      if (writing === null)
        await postgresRenewal
          .check?.(secrets, { from, to }, this.#place('unknown'))
          .catch(async (error: unknown) => {
            if (!(error instanceof CommandFailed) || error.next !== ready) throw error;
            this.asked.push(`${from ?? 'none'} → ${to ?? 'none'}`);
            if (this.#heed === 'heeded') this.applications = new Set([this.store.get('client-ca')]);
            await postgresRenewal.check?.(secrets, { from, to }, this.#place('ready'));
          });
      this.#noted = { stage: from, writing: { to } };
      await postgresRenewal.write(secrets, { from, to }, this.#place('unknown'));
      this.#noted = { stage: to, writing: null };
    } while (this.#noted.stage !== null);
    this.everyNodeStarts();
  }

  /** Kills the rotation at the nth write, then resumes it from its recorded stage. */
  async killed(write: number, then: Direction): Promise<void> {
    this.killedAt = write;
    await this.renew('forward').catch(async (error: unknown) => {
      if (!(error instanceof Killed)) throw error;
      await this.renew(then);
    });
  }
}

describe('a certificate rotation of PostgreSQL', () => {
  let old: ReadonlyMap<string, string>;
  let writes: number;
  beforeAll(async () => {
    const store = new Store();
    await requireCapability(postgres, 'provisioning').ensureSecrets(store.secrets, description, now);
    old = store.kept;
    const whole = new Cluster(old);
    await whole.renew('forward');
    writes = whole.writes;
  });

  const passwords = ['api-password', 'replication-password', 'superuser-password'];

  // Safety rule: applications stay connected only if the rotation pauses for confirmation, and the CA file that they get during the pause
  // contains both CAs.
  it('killed at any write ends with new certificates, and locks out neither members nor applications', async () => {
    expect(writes).toBeGreaterThan(50);
    for (let write = 1; write <= writes; write += 1) {
      const cluster = new Cluster(old);
      await cluster.killed(write, 'forward');
      const at = `killed at write ${String(write)}`;
      expect([...cluster.refused], at).toEqual([]);
      expect(cluster.asked, at).toEqual(['both-trusted → new-certificates']);
      const same = [...cluster.store.kept].filter(([name, text]) => old.get(name) === text);
      expect(same.map(([name]) => name).sort(), at).toEqual(passwords);
      expect([...cluster.store.kept.keys()].sort(), at).toEqual([...old.keys()].sort());
    }
  }, 120_000);

  it('killed at any write can be rolled back until the last round begins, and locks out no client', async () => {
    const ends: string[] = [];
    for (let write = 1; write <= writes; write += 1) {
      const cluster = new Cluster(old);
      const end = await cluster.killed(write, 'back').then(
        () => 'ended',
        (error: unknown) => (error instanceof CommandFailed ? error.message : String(error)),
      );
      const isOld = [...old].every(([name, text]) => cluster.store.get(name) === text);
      const said = end === 'ended' ? (isOld ? 'old' : 'new') : end;
      if (ends.at(-1) !== said) ends.push(said);
      expect([...cluster.refused], `killed at write ${String(write)}`).toEqual([]);
    }
    expect(ends).toEqual([
      'old',
      'The last stage has begun, and applications may trust only the new CA, so the rotation cannot be undone.',
      'new',
    ]);
  }, 120_000);

  it('the check can fail: an application that keeps its old file is locked out in the second round', async () => {
    const cluster = new Cluster(old, 'ignored');
    await cluster.renew('forward');
    expect([...cluster.refused]).toContain('an application refuses postgres-1');
  });

  it('reports where the new file is, and the command to run once applications have it', async () => {
    const place = {
      description,
      suggest: (command: string, args = '') =>
        describeStep(`npx infra-postgres-v2 ${command} ${args}`.trim()),
      applications: 'unknown',
    } as unknown as RotationContext;
    const step = { from: 'both-trusted', to: 'new-certificates' };
    const refusal = postgresRenewal.check?.(new Store().secrets, step, place);
    await expect(refusal).rejects.toMatchObject({ exitCode: 4, next: ready });
    await expect(refusal).rejects.toThrow('/moult/prod/postgres-outputs/authority');
  });
});
