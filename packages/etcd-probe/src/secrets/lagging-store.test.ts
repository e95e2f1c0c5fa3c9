import { expect, test } from 'vitest';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { operatorSecretNames, trustAccessAuthority } from './access-authority.js';
import { ensureEtcdSecrets } from './ensure-etcd-secrets.js';
import { generateEtcdSecrets } from './new-etcd-secrets.js';
import { writeRenewalStage } from './renew-etcd-secrets.js';

const validity = { notBefore: new Date('2026-01-01'), notAfter: new Date('2036-01-01') };
const spec = { validity, nodes: [{ name: 'etcd-1', serviceAddress: '10.0.1.11' }] };

/** A store that, like SSM within 30 s, cannot be trusted with a name that was deleted. */
class SlowToForget extends MemorySecrets {
  readonly #deleted = new Set<string>();

  override replace(name: string, value: string): Promise<void> {
    return this.#deleted.has(name)
      ? Promise.reject(new Error(`${name} was just deleted`))
      : super.replace(name, value);
  }

  override delete(names: readonly string[]): Promise<void> {
    for (const name of names) this.#deleted.add(name);
    return super.delete(names);
  }
}

test('an unfinished set is overwritten, and only secrets that are no longer wanted are deleted', async () => {
  const store = new SlowToForget(
    new Map(Object.entries({ unfinished: 'yes', 'peer-ca': 'old', 'peer-etcd-9': 'old' })),
  );
  expect(await ensureEtcdSecrets(store, spec)).toBe('created');
  expect(await store.list()).toEqual([...(await generateEtcdSecrets(spec)).keys()].sort());
  expect(store.kept.get('peer-ca')).not.toBe('old');
});

test.each([1, 2, 3, 4, 5])(
  'a set that is killed at write %i of being overwritten keeps no earlier secret',
  async (at) => {
    const names = [...(await generateEtcdSecrets(spec)).keys()].filter((name) => name !== 'peer-ca');
    const store = new MemorySecrets(new Map([...names, 'unfinished'].map((name) => [name, 'old'])));
    let writes = 0;
    store.onWrite = () => {
      if ((writes += 1) === at) throw new Error('killed');
    };
    await expect(ensureEtcdSecrets(store, spec)).rejects.toThrow('killed');
    await ensureEtcdSecrets(store, spec);
    expect([...store.kept.values()]).not.toContain('old');
  },
);

test('a rotation that begins again overwrites its copies', async () => {
  const store = new SlowToForget(
    new Map([...(await generateEtcdSecrets(spec)), ['renewal-new-peer-ca', 'old']]),
  );
  const set = { nodes: spec.nodes, make: () => generateEtcdSecrets(spec) };
  await writeRenewalStage(store, set, { from: null, to: 'both-trusted' });
  expect(store.kept.get('renewal-new-peer-ca')).toContain('CERTIFICATE');
});

// Safety rule: a new CA would invalidate every application's certificate.
test("a listing that misses the applications' CA does not replace it", async () => {
  const [nodes, operators] = [new MemorySecrets(await generateEtcdSecrets(spec)), new MemorySecrets()];
  await trustAccessAuthority(nodes, operators, validity);
  const first = operators.kept.get(operatorSecretNames.authorities);
  operators.list = () => Promise.resolve([]);
  await trustAccessAuthority(nodes, operators, validity);
  expect(operators.kept.get(operatorSecretNames.authorities)).toBe(first);
});
