import { expect, test } from 'vitest';
import { formatOutcome } from '../messages/outcome.js';
import { commandHints } from '../messages/command-hints.js';
import { account, testSession } from '../testing/test-session.js';
import { readReleaseStatus as status } from '../testing/release-status.js';
import { describeSituation } from './status.js';

const where = {
  hints: commandHints('infra-v2', 'status', 'nx'),
  release: 'infra-v2',
  environment: 'prod',
};

test('status reports the release of the instances, even if the run pointer and the stack are ahead', () => {
  expect(
    formatOutcome(describeSituation({ kind: 'created', applied: 'infra-v2', releases: ['infra-v1'] }, where)),
  ).toEqual(['Terraform was applied for infra-v2; the instances run infra-v1']);
  expect(
    formatOutcome(describeSituation({ kind: 'created', applied: 'infra-v2', releases: ['infra-v2'] }, where)),
  ).toEqual([]);
});

test('a stack without instances, a lost stack and no cluster are distinguished', () => {
  const lines = [
    formatOutcome(describeSituation({ kind: 'nothing-yet' }, where)),
    formatOutcome(describeSituation({ kind: 'stack-unfinished' }, where)),
    formatOutcome(describeSituation({ kind: 'no-machines' }, where)),
    formatOutcome(describeSituation({ kind: 'stack-lost', instances: ['i-1'], record: null }, where)),
  ].flat();
  expect(lines).toEqual([
    'there is no cluster in prod',
    'Terraform was interrupted in prod, and no instance is running',
    'the stack of prod exists, but no instance is running',
    "Terraform's state lacks the stack of prod, where i-1 run",
  ]);
});

test.each([
  ['upgrade', 'infra-v2', 'infra-v2:rollback'],
  ['heal', 'infra-v1', 'infra-v1:create'],
  ['rollback', 'infra-v1', 'infra-v2:rollback'],
  ['rollback', 'infra-v2', 'infra-v2:upgrade'],
] as const)('nodes that an aborted %s to %s left out are restored by %s', (intent, release, command) => {
  const record = { run: 'r1', intent, release, by: 'ada', since: '2026-01-02T03:04:05Z' };
  const left = { kind: 'aborted-incomplete', record, left: ['consul-2'] } as const;
  expect(formatOutcome(describeSituation(left, where))).toEqual([
    'still out: consul-2',
    `next: npx nx run ${command}`,
  ]);
});

test('status warns of expiring credentials, even without a cluster', async () => {
  const end = new Date(Date.now() + 30 * 60_000);
  const { session, said } = testSession(account({}, () => end));
  const elsewhere = { ...session, config: { ...session.config, environment: 'new' } };
  await status(elsewhere);
  expect(said.slice(0, -1)).toEqual(['no run is on record here', 'there is no cluster in new']);
  expect(said.at(-1)).toMatch(/^warning: The AWS credentials expire in (29|30) min/);
});
