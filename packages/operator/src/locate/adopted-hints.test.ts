import { expect, test } from 'vitest';
import { adoptedHints } from './hints.js';

const hints = adoptedHints('kv', {
  options: { region: 'eu-west-1', identityFile: '/home/op/my keys/team', image: 'ami-1' },
  args: ['cluster', 'upgrade', 'kv', '--image', 'etcd 3.5 *'],
  environment: { MOULT_COMMAND: 'npx @moult/moult' },
});

test('the next command repeats the account options, and is quoted for the shell', () => {
  expect(hints.other('resume', '--because "…"').text).toBe(
    `npx @moult/moult cluster resume kv --region eu-west-1 --identity-file '/home/op/my keys/team' --because "…"`,
  );
  expect(hints.again.text).toBe("npx @moult/moult cluster upgrade kv --image 'etcd 3.5 *'");
});

test('the launcher defaults to npx moult', () => {
  const plain = adoptedHints('kv', { options: {}, args: [], environment: {} });
  expect(plain.other('status').text).toBe('npx moult cluster status kv');
});
