import { X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdSecretNames, generateEtcdSecrets } from './new-etcd-secrets.js';
import { type RenewableSecrets, secretNamesOf, writeRenewalStage } from './renew-etcd-secrets.js';
import {
  type RenewalDirection,
  type RenewalStage,
  type SecretSet,
  stageAfter,
} from '@moult/member-probe/internal/certificates';

const nodes = [1, 2, 3].map((number) => ({ name: `etcd-${number}`, serviceAddress: `10.0.${number}.11` }));
const validity = { notBefore: new Date('2026-01-01T00:00:00Z'), notAfter: new Date('2036-01-01T00:00:00Z') };
const names = secretNamesOf(nodes);

/** Generating certificates is slow, so the tests cycle through a few sets. Consecutive sets always differ. */
const made: SecretSet[] = [];
let turn = 0;
const set = {
  nodes,
  make: () => Promise.resolve(made[(turn += 1) % made.length] ?? new Map<string, string>()),
};

class Killed extends Error {}

/** A secret store that calls a hook after every write. A hook that throws simulates a kill. */
class Store implements RenewableSecrets {
  readonly kept: Map<string, string>;
  onWrite: () => void = () => undefined;

  constructor(kept: SecretSet) {
    this.kept = new Map(kept);
  }

  list(): Promise<readonly string[]> {
    return Promise.resolve([...this.kept.keys()]);
  }

  read(wanted: readonly string[]): Promise<SecretSet> {
    const absent = wanted.filter((name) => !this.kept.has(name));
    if (absent.length > 0) return Promise.reject(new Error(`there is no secret ${absent.join(', ')}`));
    return Promise.resolve(new Map(wanted.map((name) => [name, this.kept.get(name) ?? ''])));
  }

  async replace(name: string, value: string): Promise<void> {
    this.kept.set(name, value);
    await this.#written();
  }

  async delete(gone: readonly string[]): Promise<void> {
    for (const name of gone) {
      this.kept.delete(name);
      await this.#written();
    }
  }

  #written(): Promise<void> {
    return Promise.resolve().then(this.onWrite);
  }

  /** The secrets that an instance would load if its service started now. */
  get now(): SecretSet {
    return new Map(names.map((name) => [name, this.kept.get(name) ?? '']));
  }
}

const answers = new Map<string, Map<string, boolean>>();

/** Whether a CA in the first text has signed the certificate in the second. The result is cached. */
function trusts(authorities: string, text: string): boolean {
  const known = answers.get(authorities) ?? new Map<string, boolean>();
  answers.set(authorities, known);
  const answer = known.get(text) ?? signedBy(text, authorities);
  known.set(text, answer);
  return answer;
}

function signedBy(text: string, authorities: string): boolean {
  const each = authorities.match(/-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g) ?? [];
  const signed = new X509Certificate(text);
  return each.some((one) => signed.verify(new X509Certificate(one).publicKey));
}

/**
 * Lists the TLS connections that would be refused, between two members or between the operator and a member, given the secrets that each
 * has loaded.
 */
function refusals(members: ReadonlyMap<string, SecretSet>, operator: SecretSet): readonly string[] {
  const { peerAuthority, clientAuthority, peer, server, operator: own } = etcdSecretNames;
  const of = (set: SecretSet, name: string): string => set.get(name) ?? '';
  return [...members].flatMap(([one, has]) => [
    ...[...members].flatMap(([other, theirs]) =>
      trusts(of(has, peerAuthority), of(theirs, peer(other))) ? [] : [`${one} refuses ${other}`],
    ),
    ...(trusts(of(has, clientAuthority), of(has, server(one))) ? [] : [`${one} refuses itself`]),
    ...(trusts(of(has, clientAuthority), of(operator, own)) ? [] : [`${one} refuses the operator`]),
    ...(trusts(of(operator, clientAuthority), of(has, server(one))) ? [] : [`the operator refuses ${one}`]),
  ]);
}

/** The recorded progress of a rotation: the last completed stage, and the one being written. */
interface Noted {
  readonly stage: RenewalStage | null;
  readonly writing: { readonly to: RenewalStage | null } | null;
}

const nothing: Noted = { stage: null, writing: null };

/** Runs the stages as the command does: an interrupted one first, and each only after all nodes have loaded the previous one. */
async function renew(
  store: Store,
  { from = nothing, direction = 'forward' }: { from?: Noted; direction?: RenewalDirection },
  around: { readonly everyNodeReads: () => void; readonly note: (noted: Noted) => void },
): Promise<void> {
  let { stage } = from;
  let to = from.writing === null ? stageAfter(stage, direction) : from.writing.to;
  do {
    around.everyNodeReads();
    around.note({ stage, writing: { to } });
    await writeRenewalStage(store, set, { from: stage, to });
    around.note({ stage: to, writing: null });
    [stage, to] = [to, stageAfter(to, direction)];
  } while (stage !== null);
}

describe('a rotation', () => {
  let old: SecretSet;
  beforeAll(async () => {
    const spec = { nodes, validity };
    old = await generateEtcdSecrets(spec);
    for (let count = 0; count < 3; count += 1) made.push(await generateEtcdSecrets(spec));
  });

  /** Runs a rotation that is killed at the nth write and resumed from its record, while nodes restart at any moment. */
  async function killedAt(
    write: number,
    directions: readonly [RenewalDirection, RenewalDirection] = ['forward', 'forward'],
  ): Promise<{ readonly store: Store; readonly writes: number; readonly refused: ReadonlySet<string> }> {
    const store = new Store(old);
    const members = new Map(nodes.map(({ name }) => [name, store.now]));
    const refused = new Set<string>();
    let writes = 0;
    const observe = (): void => {
      for (const refusal of refusals(members, store.now)) refused.add(refusal);
    };
    store.onWrite = () => {
      writes += 1;
      // After every write, another member restarts.
      members.set(`etcd-${(writes % 3) + 1}`, store.now);
      observe();
      if (writes === write) throw new Killed();
    };
    let noted = nothing;
    const around = {
      everyNodeReads: () => {
        for (const { name } of nodes) {
          members.set(name, store.now);
          observe();
        }
      },
      note: (now: Noted) => void (noted = now),
    };
    const [first, second] = directions;
    await renew(store, { direction: first }, around).catch(async (error: unknown) => {
      if (!(error instanceof Killed)) throw error;
      await renew(store, { from: noted, direction: second }, around);
    });
    around.everyNodeReads();
    return { store, writes, refused };
  }

  it('ends with only new CAs and certificates, and members accept each other throughout', async () => {
    const { store, refused } = await killedAt(Infinity);
    expect([...refused]).toEqual([]);
    expect([...store.kept.keys()].sort()).toEqual([...names].sort());
    for (const [name, text] of store.kept) expect(text, name).not.toBe(old.get(name));
    const { clientAuthority, operator } = etcdSecretNames;
    expect(trusts(store.kept.get(clientAuthority) ?? '', old.get(operator) ?? '')).toBe(false);
  });

  it('killed at any write still completes, and no member refuses another', async () => {
    const { writes } = await killedAt(Infinity);
    expect(writes).toBeGreaterThan(50);
    for (let write = 1; write <= writes; write += 1) {
      const { store, refused } = await killedAt(write);
      expect([...refused], `killed at write ${String(write)}`).toEqual([]);
      expect([...store.kept.keys()].sort(), `killed at write ${String(write)}`).toEqual([...names].sort());
    }
  }, 60_000);

  it('killed at any write can be rolled back to the old secrets, or completes if those were already deleted', async () => {
    const { writes } = await killedAt(Infinity);
    const ends = new Set<string>();
    for (let write = 1; write <= writes; write += 1) {
      const { store, refused } = await killedAt(write, ['forward', 'back']);
      expect([...refused], `killed at write ${String(write)}`).toEqual([]);
      const same = names.filter((name) => store.kept.get(name) === old.get(name)).length;
      ends.add(`${String(same)} of ${String(names.length)}`);
    }
    expect([...ends]).toEqual(['9 of 9', '0 of 9']);
  }, 60_000);

  it('the check can fail: skipping the restart after a stage breaks the cluster', async () => {
    const store = new Store(old);
    const members = new Map(nodes.map(({ name }) => [name, store.now]));
    let stage: RenewalStage | null = null;
    do {
      const to = stageAfter(stage, 'forward');
      await writeRenewalStage(store, set, { from: stage, to });
      stage = to;
    } while (stage !== 'new-certificates');
    members.set('etcd-1', store.now);
    expect(refusals(members, store.now)).toContain('etcd-2 refuses etcd-1');
  });

  it('fits into parameters of 4 KB', async () => {
    const store = new Store(old);
    let longest = 0;
    store.onWrite = () => {
      longest = Math.max(longest, ...[...store.kept.values()].map((text) => text.length));
    };
    await renew(store, {}, { everyNodeReads: () => undefined, note: () => undefined });
    expect(longest).toBeGreaterThan(1000);
    expect(longest).toBeLessThan(4096);
  });
});
