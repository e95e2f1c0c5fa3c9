import { afterEach, expect, test, vi } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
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

test('an endpoint that does not answer is an ordinary error', async () => {
  const variables = {
    AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'key',
    AWS_MAX_ATTEMPTS: '1',
  };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const { stderr } = await captureOutput(() => runSetupProgram(['create', '--region', 'us-east-1']));
  expect(stderr).toContain('reason: endpoint-unreachable');
});
