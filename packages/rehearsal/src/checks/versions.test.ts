import type { QuorumAnswer } from '@moult/service';
import { beforeAll, expect, test } from 'vitest';
import { simulateEvidence } from '../test-support/material.js';
import type { QuorumSample } from '../traffic/sampler.js';
import { versionChecks } from './versions.js';

let samples: readonly QuorumSample[];

beforeAll(async () => {
  ({ samples } = (await simulateEvidence()).watched);
});

/** Copies the samples, changing their answers by index. */
function answering(change: (answer: QuorumAnswer, index: number) => Partial<QuorumAnswer>): QuorumSample[] {
  return samples.map((one, index) =>
    one.answer.kind === 'answered'
      ? { ...one, answer: { ...one.answer, ...change(one.answer, index) } }
      : one,
  );
}

const heldOf = (these: readonly QuorumSample[]): readonly string[] =>
  versionChecks(these, '2').map(({ held }) => held);

test('members that move to the new version one by one pass, and each is listed with its time', () => {
  const [check] = versionChecks(samples, '2');
  expect(check?.held).toBe('yes');
  expect(check?.evidence).toMatch(/^all 1, then 2 on kv-1 at .*, kv-2 at .*, kv-3 at /);
});

test('an unchanged version produces no check', () => {
  expect(
    versionChecks(
      answering(() => ({ version: '2' })),
      '2',
    ),
  ).toEqual([]);
  expect(versionChecks([], '2')).toEqual([]);
});

test('a member that reverts, runs a third version or stays on the old one fails', () => {
  const last = samples.findLastIndex(({ node }) => node === 'kv-1');
  expect(heldOf(answering((_, index) => (index === last ? { version: '1' } : {})))).toEqual(['no']);
  expect(heldOf(answering((_, index) => (index === last ? { version: '3' } : {})))).toEqual(['no']);
  const behind = samples.filter(
    ({ node, answer }) => node !== 'kv-2' || answer.kind !== 'answered' || answer.version === '1',
  );
  expect(heldOf(behind)).toEqual(['no']);
});

test('the cluster version must rise, and only after the last member is upgraded', () => {
  const all = samples.findLastIndex(({ answer }) => answer.kind === 'answered' && answer.version === '1');
  const rising = (from: number): QuorumSample[] =>
    answering((_, index) => ({ spoken: index > from ? '2.0' : '1.0' }));
  expect(heldOf(rising(all))).toEqual(['yes', 'yes']);
  expect(heldOf(rising(all - 100))).toEqual(['yes', 'no']);
  expect(heldOf(rising(samples.length))).toEqual(['yes', 'no']);
});

test('a patch upgrade keeps the common version, but a minor upgrade must raise it', () => {
  const held = (from: string, to: string, common: string): readonly string[] => {
    const samples = [from, to].map((version, at) => ({
      node: 'a',
      answered: at,
      answer: { kind: 'answered', version, spoken: common },
    }));
    return versionChecks(samples as unknown as Parameters<typeof versionChecks>[0], to).map(
      (check) => check.held,
    );
  };
  expect(held('3.5.16', '3.5.30', '3.5.0')).toEqual(['yes']);
  expect(held('3.4.23', '3.5.30', '3.4.0')).toEqual(['yes', 'no']);
});

test('an old version in a slow sample, which ended after later ones, is no reversion', () => {
  const slow = samples.find(({ node, answer }) => node === 'kv-1' && answer.kind === 'answered');
  const end = samples.at(-1)?.answered ?? 0;
  expect(heldOf(samples.map((one) => (one === slow ? { ...one, answered: end } : one)))).toEqual(['yes']);
});
