import type { Call, EffectOf } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import type { SshSession } from '../ssh/session.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { AdoptedObserver } from './adopted-observer.js';
import { AdoptedGuests } from './guests.js';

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
const site = {
  name: 'events',
  unit: 'broker',
  nodes: [node, { ...node, name: 'b', instance: 'i-2', unit: 'controller' }],
};

// Safety rule: another role's unit is inactive, so the node would count as stopped while its server runs.
test.each([
  ['i-1', 'broker'],
  ['i-2', 'controller'],
])('%s is stopped and observed through its own unit', async (instance, unit) => {
  const commands: string[] = [];
  const session = {
    target: { name: instance },
    exec: (command: string) => {
      commands.push(command);
      return Promise.resolve({ ended: { kind: 'exited', code: 0 }, stdout: '{"kind":"done"}', stderr: '' });
    },
  } as unknown as SshSession;
  const parts = {
    site,
    sshPool: { open: () => Promise.resolve(session), drop: () => undefined },
    now: () => 0,
  };
  await new AdoptedGuests(parts).stopService(
    { instance } as EffectOf<'stop-service'>,
    { notAfter: Infinity } as Call,
  );
  await new AdoptedObserver({ ...parts, ec2Reads: scriptedEc2({}).ec2 }).guests([instance]);
  expect(commands).toEqual([expect.stringContaining(unit), expect.stringContaining(unit)]);
});
