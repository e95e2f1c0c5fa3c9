import { expect, test } from 'vitest';
import type { ConsulAcl } from '../client/acl.js';
import { memoryStore } from '../test-support/memory-store.js';
import type { ConsulAccessPlace } from './demand-token.js';
import { settleTokens, storeTokens } from './renew-tokens.js';
import type { AccessStore } from './secrets.js';

const before = { 'first-token': 'first', 'agent-token': 'agent' };
const beforeOwn = { 'management-token': 'first', 'moult-token': 'moult', 'operator-token': 'operator' };

/** A fake cluster with its valid tokens and secret stores. The nth write to any of them fails like a killed process. */
function clusterOf(killedAt = Infinity): ConsulAccessPlace & { readonly known: Set<string> } {
  const known = new Set(['first', 'agent', 'moult', 'operator', 'of an application']);
  let changes = 0;
  const change = <Result>(does: () => Result): Result => {
    changes += 1;
    if (changes === killedAt) throw new Error('killed');
    return does();
  };
  const killable = (store: AccessStore): AccessStore => ({
    ...store,
    ensure: async (...all) => change(() => store.ensure(...all)),
    replace: async (...all) => change(() => store.replace(...all)),
    delete: async (...all) => change(() => store.delete(...all)),
  });
  const acl = (token = ''): ConsulAcl =>
    ({
      ownAccessor: async () => Promise.resolve(known.has(token) ? token : null),
      makeToken: async ({ secret }: { readonly secret: string }) => {
        if (!known.has(token)) throw new Error('ACL not found');
        change(() => known.add(secret));
        return Promise.resolve();
      },
      deleteToken: async (accessor: string) => {
        if (!known.has(token)) throw new Error('ACL not found');
        change(() => known.delete(accessor));
        return Promise.resolve();
      },
    }) as unknown as ConsulAcl;
  return {
    known,
    servers: ['consul-1'],
    acl: (_, token) => Promise.resolve(acl(token)),
    secrets: killable(memoryStore(before)),
    operators: killable(memoryStore(beforeOwn)),
  };
}

/** The cluster's own tokens as they are stored. */
async function storedIn({ secrets, operators }: ConsulAccessPlace): Promise<readonly string[]> {
  const told = await secrets.read(Object.keys(before));
  const own = await operators.read(Object.keys(beforeOwn));
  return [...new Set([...told.values(), ...own.values()])];
}

/** Repeats an operation until it completes without being killed. */
async function retryUntilDone<Result>(does: () => Promise<Result>): Promise<Result> {
  return does().catch((error: unknown) => {
    if (error instanceof Error && error.message === 'killed') return does();
    throw error;
  });
}

// Safety rule: during a rotation, the old and the new tokens must both stay valid until every server has loaded the same set.
test('after a kill at any write, both token sets are valid until one is settled, and only that one afterwards', async () => {
  for (const wanted of ['new', 'old'] as const) {
    for (let killedAt = 1; killedAt <= 24; killedAt += 1) {
      const cluster = clusterOf(killedAt);
      const old = await storedIn(cluster);
      expect(await retryUntilDone(() => storeTokens(cluster, 'new'))).toBe('changed');
      const made = await storedIn(cluster);
      expect(made).toHaveLength(4);
      for (const secret of [...old, ...made]) expect(cluster.known).toContain(secret);
      if (wanted === 'old') expect(await retryUntilDone(() => storeTokens(cluster, 'old'))).toBe('changed');
      await retryUntilDone(() => settleTokens(cluster));
      const kept = wanted === 'new' ? made : old;
      expect(await storedIn(cluster)).toEqual(kept);
      expect([...cluster.known].sort()).toEqual(['of an application', ...kept].sort());
      expect(await cluster.operators.list()).toEqual(Object.keys(beforeOwn).sort());
    }
  }
});

test('without a rotation there is nothing to roll back or revoke', async () => {
  const cluster = clusterOf();
  const known = [...cluster.known];
  expect(await storeTokens(cluster, 'old')).toBe('unchanged');
  await settleTokens(cluster);
  expect([...cluster.known]).toEqual(known);
});
