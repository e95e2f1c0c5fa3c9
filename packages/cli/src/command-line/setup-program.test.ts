import { afterEach, expect, test, vi } from 'vitest';
import { setupProgram } from './setup-program.js';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

test.each(['', '\r', '""'])('a region that is %j is none, and nobody is asked', async (region) => {
  const lines: string[] = [];
  vi.spyOn(process.stderr, 'write').mockImplementation((line) => lines.push(String(line)) > 0);
  // Where nobody listens: who goes on without a region must not get out of this test.
  vi.stubEnv('AWS_ENDPOINT_URL', 'http://127.0.0.1:9');
  vi.stubEnv('AWS_REGION', region);
  expect(await setupProgram(['create'])).toBe(1);
  expect(lines).toEqual(['region is not set: give --region or AWS_REGION.\n', 'reason: invalid-input\n']);
});
