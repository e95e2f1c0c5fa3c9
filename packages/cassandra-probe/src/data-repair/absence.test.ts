import { expect, test } from 'vitest';
import { type AbsenceEvidence, describeLateReturns, judgeAbsence, readAbsence } from './absence.js';
import { parseLedger } from './ledger.js';

const member = { node: 'b', at: 0, answer: { kind: 'silent', because: 'no instance' } } as const;
const tables = Object.entries({ 'shop.carts': 60, 'shop.orders': 864_000, 'shop.sessions': 0 }).map(
  ([name, seconds]) => ({
    name,
    setting: 'gc_grace_seconds',
    limitMs: 1_000 * seconds,
  }),
);

function judge(changes: Partial<AbsenceEvidence>) {
  const evidence = {
    absence: { atLeastMs: 140_000, isKnown: true },
    tables,
    accepted: [],
    isRebuildable: true,
  };
  const { member: judged, atRisk, cautions } = judgeAbsence(member, { ...evidence, ...changes });
  return {
    kinds: judged.answer.problems?.map(({ kind }) => kind) ?? [],
    atRisk: atRisk.map(({ name }) => name),
    cautions,
  };
}

test("a node is stale once it has been out for longer than a table's gc_grace_seconds, unless that is 0", () => {
  expect(judge({})).toEqual({ kinds: ['stale-data'], atRisk: ['shop.carts'], cautions: [] });
  expect(judge({ absence: { atLeastMs: 15_000, isKnown: true } })).toEqual({
    kinds: [],
    atRisk: [],
    cautions: [],
  });
});

test('a table whose loss is accepted does not make a node stale', () => {
  expect(judge({ accepted: ['shop.carts'] })).toEqual({ kinds: [], atRisk: ['shop.carts'], cautions: [] });
});

test('a node that cannot be rebuilt may start, and its tables at risk are named', () => {
  expect(judge({ isRebuildable: false })).toEqual({
    kinds: [],
    atRisk: [],
    cautions: [expect.stringMatching(/back in shop\.carts\.$/)],
  });
});

test('a node whose absence is unknown may start, and all tables with tombstones are named', () => {
  expect(judge({ absence: { atLeastMs: 0, isKnown: false } })).toEqual({
    kinds: [],
    atRisk: [],
    cautions: [expect.stringMatching(/back in shop\.carts, shop\.orders\.$/)],
  });
});

test.each([
  ['has seen the node go down', { code: 0, stdout: '140000\n2000\n' }, { atLeastMs: 140_000, isKnown: true }],
  ['has started since', { code: 0, stdout: '995000\n2000\n' }, { atLeastMs: 995_000, isKnown: false }],
  ['has no nodetool', { code: 0, stdout: '2000\n' }, { atLeastMs: 0, isKnown: false }],
])('the absence according to a peer that %s', async (_, result, absence) => {
  const connection = {
    serviceAddresses: new Map([['b', '10.0.0.2']]),
    run: () => Promise.resolve({ ...result, stderr: '' }),
  };
  expect(await readAbsence(connection as never, 'b', [{ node: 'a', generation: 1_000 }] as never)).toEqual(
    absence,
  );
});

test('a late return is reported only if a peer has served meanwhile', () => {
  const out = parseLedger('left 100\nreturned 300');
  const describe = (peer: typeof out) =>
    describeLateReturns(new Map(Object.entries({ a: peer, b: out })), tables, 400_000);
  expect(describe(parseLedger(''))).toEqual([
    expect.stringMatching(/^b has returned after 3 min 20 s.* shop\.carts\.$/),
  ]);
  expect(describe(out)).toEqual([]);
});
