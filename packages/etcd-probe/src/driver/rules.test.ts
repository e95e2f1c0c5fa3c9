import { expect, test } from 'vitest';
import { versionPath } from '../version/version-path.js';
import { etcdRules } from './rules.js';

const rules = etcdRules({ electionTimeoutMs: 1_000 });

test('another minor version is refused while a member is not healthy, a patch level is not', () => {
  expect(rules.versionPath('3.4.23', '3.5.16', ['etcd-2'])).toEqual({
    kind: 'refused',
    because: 'etcd-2 is not healthy, and a minor version upgrade of etcd needs all members healthy',
  });
  expect(rules.versionPath('3.4.23', '3.5.16', [])).toMatchObject({ kind: 'allowed' });
  expect(rules.versionPath('3.4.23', '3.4.34', ['etcd-2'])).toMatchObject({ kind: 'allowed' });
  expect(rules.versionPath('3.4.23', '3.4.23', ['etcd-2'])).toEqual({ kind: 'allowed' });
});

test('a refusal of the version step takes precedence over health', () => {
  const refusal = versionPath('3.4.23', '3.6.5');
  expect(refusal.kind).toBe('refused');
  expect(rules.versionPath('3.4.23', '3.6.5', ['etcd-2'])).toEqual(refusal);
});
