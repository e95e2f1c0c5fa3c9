import { expect, test } from 'vitest';
import { z } from 'zod';
import { reportOf } from './error-report.js';

test('what a schema refuses is a sentence that names the field', () => {
  const { error } = z.object({ settings: z.object({ bakeMs: z.number() }) }).safeParse({ settings: {} });
  expect(reportOf(error)).toEqual({
    exitCode: 1,
    lines: ['settings.bakeMs: Invalid input: expected number, received undefined.', 'reason: invalid-input'],
  });
});

test('a certificate of an unknown authority is told with what to do, whichever call met it', () => {
  const cause = Object.assign(new Error('unable to get local issuer certificate'), {
    code: 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  });
  const { lines } = reportOf(new Error('fetch failed', { cause }));
  expect(lines).toEqual([
    'fetch failed',
    'reason: unexpected-error',
    expect.stringMatching(/^next: set AWS_CA_BUNDLE to /),
  ]);
});
