import type { Call, EffectOf } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import type { SshSession } from '../ssh/session.js';
import type { RootSessionSource } from './adopted-observer.js';
import { AdoptedGuests } from './guests.js';
import { moveData } from './own-volume.js';
import { tryImage } from './trial-checks.js';

const mount = { at: '/srv', uuid: 'u', type: 'ext4', options: 'defaults' };
const node = {
  name: 'a',
  instance: 'i-1',
  zone: 'z',
  address: '10.0.0.1',
  volume: 'vol-1',
  data: '/srv/a',
  mount,
};
const site = { name: 'books', unit: 'ledger', leaveCommand: ['ledgerctl', 'resign'], nodes: [node] };

// Safety rule: Moult never stops a systemd unit whose stop command removes the server from its cluster.
test.each<[string, (sessions: RootSessionSource) => Promise<unknown>]>([
  [
    'an upgrade',
    (sshPool) =>
      new AdoptedGuests({ site, sshPool, now: () => 0 }).stopService(
        { instance: 'i-1' } as EffectOf<'stop-service'>,
        { notAfter: Infinity } as Call,
      ),
  ],
  ['a data move', (sessions) => moveData({ ...site, sessions, still: () => Promise.resolve() }, node)],
  ['an image trial', (sessions) => tryImage(sessions, site.unit, node, site.leaveCommand)],
])('the script of %s knows the leave command of the service', async (_, send) => {
  const scripts: unknown[] = [];
  const session = {
    target: { name: 'a' },
    exec: (__: string, { input }: { readonly input: string }) => {
      scripts.push(input);
      return Promise.resolve({ ended: { kind: 'exited', code: 0 }, stdout: '{"kind":"done"}', stderr: '' });
    },
  } as unknown as SshSession;
  await send({ open: () => Promise.resolve(session), drop: () => undefined });
  expect(scripts).toEqual([expect.stringContaining("leave_glob='*ledgerctl*resign*'")]);
});
