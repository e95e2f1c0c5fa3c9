import { expect, test } from 'vitest';
import { findDebianMirror, mirrorIn } from './debian-mirror.js';

test('the archive is the one that apt uses, and not the one with security updates alone', () => {
  const targets = [
    'http://archive.example/ubuntu/ Ubuntu',
    'http://archive.example/debian-security/ Debian',
    'http://archive.example/debian/ Debian',
  ];
  expect(mirrorIn(targets.join('\n'))).toBe('http://archive.example/debian/');
  expect(mirrorIn(targets[0] ?? '')).toBeUndefined();
});

test('MOULT_DEBIAN_MIRROR takes precedence', async () => {
  expect(await findDebianMirror({ MOULT_DEBIAN_MIRROR: 'http://mirror.example/debian' })).toBe(
    'http://mirror.example/debian',
  );
});

test('security updates come from the archive beside it', async () => {
  const environment = { MOULT_DEBIAN_MIRROR: 'http://mirror.example/debian/' };
  expect(await findDebianMirror(environment, 'bookworm')).toBe('http://mirror.example/debian/');
  expect(await findDebianMirror(environment, 'bookworm-security')).toBe(
    'http://mirror.example/debian-security',
  );
});
