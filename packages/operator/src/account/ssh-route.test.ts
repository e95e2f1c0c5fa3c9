import { expect, test } from 'vitest';
import { sshRoute } from './ssh-route.js';

const auth = { kind: 'agent', socket: '/tmp/agent' } as const;
const asked = { region: 'eu-central-1', user: 'admin', auth };

// Safety rule: a company's network may have the same addresses, and its bastion would lead there.
test('machines of a local cloud are never reached over a bastion, those of AWS as the SSH configuration says', () => {
  expect(sshRoute({ ...asked, cloud: { kind: 'local' } })).toEqual({
    reachedAt: 'private',
    login: { user: 'admin', auth },
  });
  const way = sshRoute({ ...asked, cloud: { kind: 'aws' } });
  expect(way.reachedAt).toBe('public');
  expect(way.login.through).toBeTypeOf('function');
  expect(way.login.directly).toBeUndefined();
});

test.each(['ops@bastion', 'eice-0123456789abcdef0'])(
  'by --via %s machines are reached at their private address, and by no other way',
  (via) => {
    for (const kind of ['aws', 'local'] as const)
      expect(sshRoute({ ...asked, cloud: { kind }, via })).toMatchObject({
        reachedAt: 'private',
        login: { directly: 'never' },
      });
  },
);
