// @module-tag programs
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { buildPrelude } from './install.js';

test("an adopted member's user is that of its unit, even if root owns its data directory", () => {
  const systemctl = 'systemctl() { [ "$1" = --version ] && echo "systemd 252" || echo nobody; }';
  const prelude = buildPrelude({ adopted: { unit: 'cassandra', dataDirectory: '/usr' } });
  const script = `${systemctl}\nsetpriv() { :; }\n${prelude}\necho "$owner"`;
  expect(execFileSync('sh', ['-euc', script], { encoding: 'utf8' })).toBe('nobody\n');
});
