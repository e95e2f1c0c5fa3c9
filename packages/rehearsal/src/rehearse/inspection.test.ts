import { CommandFailed } from '@moult/service';
import { expect, test } from 'vitest';
import { forced, buildJudgedResult } from '../test-support/judged-result.js';
import { type KeptRehearsal, inspectionLines } from './inspection.js';

const environment: KeptRehearsal['environment'] = {
  environment: 'test-1',
  loginUser: 'admin',
  identity: '/r/key',
  commands: {
    status: 'ENV=test-1 npx nx run infra-v1:status',
    destroy: 'ENV=test-1 npx nx run infra-v1:destroy',
  },
};
const machines = [{ node: 'kv-1', address: '10.0.0.4' }];

test('a kept rehearsal prints why it failed, then how to log in, then how to remove it', async () => {
  const kept: KeptRehearsal = {
    environment,
    machines,
    knownHosts: '/r/known',
    local: { AWS_ENDPOINT_URL: 'http://127.0.0.1:4566', AWS_SECRET_ACCESS_KEY: "it's" },
  };
  expect(inspectionLines(await buildJudgedResult(forced), kept).join('\n')).toMatchInlineSnapshot(`
    "
    test-1 is kept for inspection. Why it did not pass:
      Check failed: no volume was detached by force (vol-1 at 2026-01-01T00:00:00Z).
    report: /r/report.html
    set these variables in another terminal:
      export AWS_ENDPOINT_URL=http://127.0.0.1:4566
      export AWS_SECRET_ACCESS_KEY='it'\\''s'
    to check the cluster:
      ENV=test-1 npx nx run infra-v1:status
    to log in:
      ssh -o UserKnownHostsFile=/r/known -i /r/key admin@10.0.0.4  # kv-1
    Press Ctrl-C to stop the local cloud and delete everything in it."
  `);
});

test('without a verdict it prints the error and next step instead, and on AWS no credentials or Ctrl-C hint', () => {
  const error = new CommandFailed(3, 'There is no room.', 'make some');
  const kept: KeptRehearsal = {
    environment,
    machines,
    knownHosts: '/r/known',
    local: null,
  };
  expect(inspectionLines({ kind: 'failed', error, left: { kind: 'kept' } }, kept).join('\n'))
    .toMatchInlineSnapshot(`
    "
    test-1 is kept for inspection. Why it did not pass:
      There is no room.
      next: make some
    to check the cluster:
      ENV=test-1 npx nx run infra-v1:status
    to log in:
      ssh -o UserKnownHostsFile=/r/known -i /r/key admin@10.0.0.4  # kv-1
    to remove it: ENV=test-1 npx nx run infra-v1:destroy"
  `);
});
