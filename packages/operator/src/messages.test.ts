import type { RunEnd } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { memberFindings } from './adopted/survey/ask-members.js';
import { commandHints } from './messages/command-hints.js';
import { explainRunEnd } from './messages/describe-run-end.js';
import type { Situation } from './rollout/situation.js';
import { adoptable } from './testing/adopted-account.js';
import { decideOn } from './testing/decide-on.js';

// These tests check the wording of messages. The integration tests assert only their reason codes.

const hints = commandHints('infra-v2', 'upgrade', 'nx');

test.each<[RunEnd, string]>([
  [{ kind: 'interrupted', at: 'safe-point' }, 'stopped at a safe point: the run has left no node out.'],
  [{ kind: 'interrupted', at: 'now' }, 'stopped immediately; the journal is complete.'],
  [{ kind: 'finished', outcome: 'aborted', left: [] }, 'aborted: the run left no node out.'],
])('the end of a run %j says what state the cluster is in', (end, sentence) => {
  expect(explainRunEnd(end, hints, describeStep('rollback')).lines[0]).toBe(sentence);
});

test.each([
  [
    { kind: 'created', releases: ['infra-v1'], description: {} },
    'other-release',
    'prod exists and was created by infra-v1.',
  ],
  [
    { kind: 'stack-lost', instances: ['i-1'], record: null },
    'stack-lost',
    "i-1 of prod are running, but their stack is not in Terraform's state: restore an earlier version of s3://state.",
  ],
])('create is refused in the situation %j', async (situation, reason, because) => {
  const context = {
    release: 'infra-v2',
    previous: 'infra-v1',
    environment: 'prod',
    state: 's3://state',
    hints,
  };
  expect(await decideOn('create', situation as unknown as Situation, context)).toMatchObject({
    reason,
    because,
  });
});

test('a Consul server that rejects the token blocks the adoption, and the variable is named', () => {
  const members = [
    { node: 'consul-1', at: 0, answer: { kind: 'silent', heard: 'no-rights', because: '403' } },
  ] as const;
  expect(memberFindings(adoptable.consul.adoption, [], { members, unsafe: [] })).toMatchObject([
    {
      reason: 'not-let-in',
      next: 'Set CONSUL_HTTP_TOKEN to a management token: Consul requires one to take a snapshot.',
    },
  ]);
});
