// @module-tag programs
import { expect, test } from 'vitest';
import { runQuickCommand, readEndings, scriptOf } from './quick-command.js';

test('concurrent commands each get their own output', async () => {
  const asked = [
    runQuickCommand('cat', [], 'one\n'),
    runQuickCommand('cat', ['-'], '$HOME `id` \\0 "two"'),
    runQuickCommand('true', []),
    runQuickCommand('cat', ['/nowhere/at-all']),
  ];
  expect(await Promise.allSettled(asked)).toMatchObject([
    { value: 'one' },
    { value: '$HOME `id` \\0 "two"' },
    { value: '' },
    {
      reason: {
        name: 'HostCommandFailed',
        command: 'cat /nowhere/at-all',
        exitCode: 1,
        stderr: expect.stringContaining('/nowhere/at-all') as unknown,
      },
    },
  ]);
});

test('a command issued right after a previous one completes is run too', async () => {
  const turns = async (name: string) => {
    const seen: string[] = [];
    for (const turn of ['a', 'b', 'c']) seen.push(await runQuickCommand('cat', [], `${name}${turn}`));
    return seen.join(' ');
  };
  expect(await Promise.all([turns('x'), turns('y')])).toEqual(['xa xb xc', 'ya yb yc']);
});

test('an argument with shell metacharacters is refused without affecting other commands', async () => {
  const asked = [runQuickCommand('cat', ['$(id)']), runQuickCommand('cat', [], 'well')];
  expect(await Promise.allSettled(asked)).toMatchObject([
    { reason: { message: '"$(id)" is no plain word of a quick command.' } },
    { value: 'well' },
  ]);
});

test('input is never interpreted as commands', async () => {
  const input = "end-of-input\n)\necho '$(id)' >&3\n";
  expect(await runQuickCommand('cat', [], input)).toBe(input.trimEnd());
});

test('a missing program is reported by name', async () => {
  await expect(runQuickCommand('no-such-program', [])).rejects.toThrow(
    /^no-such-program failed \(exit 127\)/,
  );
});

test('one process runs them all', () => {
  const two = [
    { words: ['ip', '-batch', '-'], input: 'link show' },
    { words: ['true'], input: '' },
  ];
  expect(scriptOf(two, 'the-end')).toBe(`exec 3>&1
errors=$(ip -batch - 2>&1 1>&3 <<'the-end'
link show
the-end
)
printf '\\0%s\\0%s\\0' "$?" "$errors"
errors=$(true 2>&1 1>&3 <<'the-end'
the-end
)
printf '\\0%s\\0%s\\0' "$?" "$errors"
`);
  expect(readEndings('here\nit is\n\x000\0\0\x002\0it is not\0')).toEqual([
    { stdout: 'here\nit is', exitCode: 0, stderr: '' },
    { stdout: '', exitCode: 2, stderr: 'it is not' },
  ]);
});
