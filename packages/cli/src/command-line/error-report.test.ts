import { BuildRefused } from '@moult/image-builder';
import { CommandFailed } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { z } from 'zod';
import { sayError } from './error-report.js';
import { captureOutput } from '../testing/capture-output.js';

function printError(error: unknown) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  try {
    const exitCode = sayError(error);
    return { exitCode, lines: write.mock.calls.map(([text]) => String(text).trimEnd()) };
  } finally {
    write.mockRestore();
  }
}

test('a schema violation is reported with the name of the field', () => {
  const { error } = z.object({ settings: z.object({ bakeMs: z.number() }) }).safeParse({ settings: {} });
  expect(printError(error)).toEqual({
    exitCode: 1,
    lines: ['settings.bakeMs: Invalid input: expected number, received undefined.', 'reason: invalid-input'],
  });
});

test('an unknown CA error includes advice, whichever call raised it', () => {
  const cause = Object.assign(new Error('unable to get local issuer certificate'), {
    code: 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  });
  const { lines } = printError(new Error('fetch failed', { cause }));
  expect(lines).toEqual([
    'fetch failed',
    'reason: unexpected-error',
    expect.stringMatching(/^next: set AWS_CA_BUNDLE to /),
  ]);
});

test('a failure prints each of its codes once, after the message and before the next command', () => {
  const error = CommandFailed.of(
    ['version-path', 'version-path', 'disk-full'],
    4,
    'Refused.',
    'moult status',
  );
  expect(printError(error)).toEqual({
    exitCode: 4,
    lines: ['Refused.', 'reason: version-path', 'reason: disk-full', 'next: moult status'],
  });
});

test('a failure that another program constructs without a code prints none', () => {
  expect(printError(new CommandFailed(4, 'Refused.', 'mine status')).lines).toEqual([
    'Refused.',
    'next: mine status',
  ]);
});

test('the kind of a refused build is its code', () => {
  expect(printError(new BuildRefused('image-test', 'Failed.')).lines).toEqual([
    'Failed.',
    'reason: image-test',
  ]);
});

test('a probe’s error about missing secrets keeps its code', () => {
  const error = Object.assign(new Error('Missing.'), { reason: 'secret-missing' });
  expect(printError(error).lines).toEqual(['Missing.', 'reason: secret-missing']);
});

test('missing credentials are an ordinary error, also where no command has expected them', async () => {
  const missing = Object.assign(new Error('Could not load credentials'), {
    name: 'CredentialsProviderError',
  });
  const { stderr } = await captureOutput(() => Promise.resolve(sayError(missing)));
  expect(stderr).toContain('reason: authentication-failed');
});
