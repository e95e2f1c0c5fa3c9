import { expect, test } from 'vitest';
import { refuseSharedHostKey } from './boot-test.js';

const key = (type: string, blob: string) => ({ type, blob });
const built = [key('ssh-ed25519', 'AAAA1'), key('ssh-rsa', 'AAAA2')];

// Safety rule: instances that share a host key can impersonate each other.
test('an instance that came up with a host key of the machine it was built on refuses the image, and names the key', () => {
  const booted = [key('ssh-ed25519', 'AAAA3'), key('ssh-rsa', 'AAAA2')];
  expect(() => {
    refuseSharedHostKey(booted, built, '/logs/demo.log');
  }).toThrow(
    'The image test "host-keys" failed: the image has the ssh-rsa host key of the machine it was built on, so every instance would share it (log: /logs/demo.log).',
  );
});

test('an instance with new host keys passes the host-keys test', () => {
  expect(refuseSharedHostKey([key('ssh-ed25519', 'AAAA3')], built, '/logs/demo.log')).toEqual(['host-keys']);
});
