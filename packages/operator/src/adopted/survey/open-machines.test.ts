// @module-tag programs
import { SshFailed } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { adoptedAccount } from '../../testing/adopted-account.js';
import { instanceSurvey } from '../../testing/surveys.js';
import { loginFailure } from './enter-machine.js';
import { openMachines } from './open-machines.js';

/** Documentation addresses (RFC 5737): no `known_hosts` has them, and no connection is opened without a host key. */
const instance = instanceSurvey({ publicAddress: '192.0.2.7', privateAddress: '192.0.2.8' });

// Safety rule: without a verified host key, any host that answers at the address would receive a login, and then commands to run as root.
test('without a terminal, no connection is opened to a machine with an unknown host key', async () => {
  const login = { user: 'admin', reachedAt: 'public', confirmKeys: null } as const;
  const { machines, findings } = await openMachines(adoptedAccount(), [instance], login);
  expect(machines).toEqual([]);
  expect(findings).toEqual([
    {
      kind: 'refused',
      reason: 'host-key-unknown',
      node: 'kv-1 (i-1)',
      says: 'its host key is in no known_hosts file and not on its console.',
      next: 'Log in once, and compare the fingerprint: ssh admin@192.0.2.7',
    },
  ]);
});

test('a failed login is reported with a remedy', () => {
  const next = (failure: SshFailed['failure']): string | undefined =>
    loginFailure(instance, new SshFailed(failure, 'no'), adoptedAccount()).next;
  expect(next('unreachable')).toContain('port 22');
  expect(next('authentication')).toContain('--user');
  expect(next('host-key')).toContain('ssh-keygen -R');
});

test('an unreachable machine gets the advice for the route that was taken', () => {
  const aws = adoptedAccount();
  const next = (account: Parameters<typeof loginFailure>[2]): string | undefined =>
    loginFailure(instance, new SshFailed('unreachable', 'no'), account).next;
  expect(next(aws)).toMatch(/--via USER@HOST or as ProxyJump/);
  expect(next({ cloud: { ...aws.cloud, kind: 'local' } })).toMatch(/--via .*ProxyJump .* is ignored/);
  expect(next({ ...aws, via: 'ops@bastion' })).not.toContain('ProxyJump');
});

test('a failed login on an instance without a key pair says that Moult needs SSH', () => {
  const failed = loginFailure(
    { ...instance, keyPair: null },
    new SshFailed('authentication', 'no'),
    adoptedAccount(),
  );
  expect(failed.next).toContain('Moult needs SSH');
});
