import { afterEach, expect, test, vi } from 'vitest';
import { runSetupProgram } from './setup-program.js';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

test.each(['', '\r', '""'])('the region %j counts as missing, and no request is sent', async (region) => {
  const lines: string[] = [];
  vi.spyOn(process.stderr, 'write').mockImplementation((line) => lines.push(String(line)) > 0);
  // A closed port, so that no request can leave this machine if the region check fails.
  vi.stubEnv('AWS_ENDPOINT_URL', 'http://127.0.0.1:9');
  vi.stubEnv('AWS_REGION', region);
  expect(await runSetupProgram(['create'])).toBe(1);
  expect(lines).toEqual(['region is not set: give --region or AWS_REGION.\n', 'reason: invalid-input\n']);
});
