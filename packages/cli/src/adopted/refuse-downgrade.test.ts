import { consulRules } from '@moult/consul-probe';
import type { MemberSeen, Progress } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { refuseDowngrade } from './refuse-downgrade.js';

const rules = consulRules({ version: '1.7.3', electionTimeoutMs: 5_000 });

function check(answer: object, result: Readonly<Record<string, string>> = {}): () => void {
  const members = [{ node: 'a', at: 0, answer }] as MemberSeen[];
  const steps = { 'start-service': { kind: 'passed', at: 0, effect: null, result } } as const;
  const subjects: Progress['subjects'] = {
    a: { stage: 'out', steps, attempts: {}, forgiven: {}, first: {} },
  };
  return () => refuseDowngrade(rules, { members }, { to: '1.7.3', subjects });
}

test('a rollback is refused if a member runs or has served a version whose data the old one cannot read', () => {
  expect(check({ kind: 'answered', version: '1.8.7' })).toThrow('not aborted');
  expect(check({ kind: 'silent' }, { served: '1.8.7' })).toThrow('not aborted');
});

test('a member that never ran the new version does not prevent a rollback', () => {
  expect(check({ kind: 'silent' })).not.toThrow();
});
