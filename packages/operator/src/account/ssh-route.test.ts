import { expect, test } from 'vitest';
import { sshRoute } from './ssh-route.js';

const auth = { kind: 'agent', socket: '/tmp/agent' } as const;
const asked = { region: 'eu-central-1', user: 'admin', auth };

// Safety rule: a corporate network may use the same addresses as a local cloud, so a connection through its bastion could reach a real
// machine.
test('local instances are never reached through a bastion; those on AWS follow the SSH configuration', () => {
  expect(sshRoute({ ...asked, cloud: { kind: 'local' } })).toEqual({
    reachedAt: 'private',
    login: { user: 'admin', auth },
  });
  const route = sshRoute({ ...asked, cloud: { kind: 'aws' } });
  expect(route.reachedAt).toBe('public');
  expect(route.login.through).toBeTypeOf('function');
  expect(route.login.directly).toBeUndefined();
});

test.each(['ops@bastion', 'eice-0123456789abcdef0'])(
  'with --via %s, instances are reached only through it, at their private address',
  (via) => {
    for (const kind of ['aws', 'local'] as const)
      expect(sshRoute({ ...asked, cloud: { kind }, via })).toMatchObject({
        reachedAt: 'private',
        login: { directly: 'never' },
      });
  },
);
