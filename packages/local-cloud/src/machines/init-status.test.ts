import { expect, test } from 'vitest';
import { handlesShutdownSignal } from './init-status.js';

const status = (name: string, blocked: string): string =>
  `Name:\t${name}\nState:\tS (sleeping)\nSigPnd:\t0000000000000000\nSigBlk:\t${blocked}\nSigIgn:\t0000000000001000\n`;

// Safety rule: an instance counts as running only once it handles the shutdown signal, or a stop would not be clean.
test.each([
  ['a running systemd handles the shutdown signal', 'systemd', '7fe3c0fe28014a03', true],
  ['a systemd that has just started does not handle it', 'systemd', '0000000000000000', false],
  ['the script that runs before systemd does not handle it', 'sh', 'fffffffffffbfeff', false],
  ['systemd-shutdown does not handle it', 'systemd-shutdow', '7fe3c0fe28014a03', false],
])('%s', (_, name, blocked, takes) => {
  expect(handlesShutdownSignal(status(name, blocked))).toBe(takes);
});
