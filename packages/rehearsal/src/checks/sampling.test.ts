import { expect, test } from 'vitest';
import { simulateEvidence } from '../test-support/material.js';
import { samplingCheck } from './sampling.js';

test('sampling at half the configured rate is undecided, because an outage may fall between two samples', async () => {
  const { run, watched } = await simulateEvidence();
  const asked = { nodes: run.plan.nodes.map(({ name }) => name), entries: run.entries, maxGapMs: 5_000 };
  expect(samplingCheck({ ...asked, samples: watched.samples }).held).toBe('yes');
  const rounds = [...new Set(watched.samples.map((one) => one.asked))];
  const kept = new Set(rounds.filter((_, index) => index % 2 === 0));
  const half = samplingCheck({ ...asked, samples: watched.samples.filter((one) => kept.has(one.asked)) });
  expect(half).toMatchObject({
    held: 'undecided',
    evidence: expect.stringMatching(/^kv-1: \d+ of \d+ scheduled samples, longest gap 0\.2 s/) as string,
  });
});
