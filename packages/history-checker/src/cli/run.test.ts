import { describe, expect, test } from 'vitest';
import type { History } from '../history/operation.js';
import { printHistory } from '../history/write.js';
import { history, read, wrote } from '../test-support/say.js';
import { run } from './run.js';

const good = history(wrote('a', [0, 1]), read('a', [2, 3], { client: 'c2' }));
const stale = history(wrote('a', [0, 1]), wrote('b', [2, 4]), read('a', [6, 8], { client: 'c2' }));

async function command(words: string[], files: Record<string, string | History>, clock = [0]) {
  const seen = { out: '', err: '', code: -1 };
  let observationCount = 0;
  await run(words, {
    readFile: (path) => {
      const file = files[path];
      if (file === undefined) return Promise.reject(new Error(`no such file: ${path}`));
      return Promise.resolve(typeof file === 'string' ? file : printHistory(file));
    },
    stdout: (text) => (seen.out += text),
    stderr: (text) => (seen.err += text),
    now: () => clock[Math.min((observationCount += 1), clock.length) - 1] ?? 0,
    exit: (code) => (seen.code = code),
  });
  return seen;
}

describe('history-checker check', () => {
  test('exits with 0 and one sentence when there is no violation', async () => {
    const { code, out } = await command(['check', 'h'], { h: good });
    expect(code).toBe(0);
    expect(out).toBe('OK: 2 operations on 1 key are linearizable. No final values were checked.\n');
  });

  test('exits with 1 and a timeline when the history is not linearizable', async () => {
    const { code, out } = await command(['check', 'h'], { h: stale });
    expect(code).toBe(1);
    await expect(out).toMatchFileSnapshot('stale-read.transcript.txt');
  });

  test('exits with 1 and names the write that a member lost', async () => {
    const members = '{"m1":{"k":{"value":"a"}},"m2":{}}';
    const { code, out } = await command(['check', 'h', '--members', 'm'], { h: good, m: members });
    expect(code).toBe(1);
    await expect(out).toMatchFileSnapshot('lost-write.transcript.txt');
  });

  test('exits with 0 when every member has all acknowledged writes', async () => {
    const { code, out } = await command(['check', 'h', '--members', 'm'], {
      h: good,
      m: '{"m1":{"k":{"value":"a"}}}',
    });
    expect(code).toBe(0);
    expect(out).toContain('Nothing acknowledged is missing on 1 member.');
  });

  test('exits with 3 when the deadline passes first', async () => {
    const { code, out } = await command(['check', 'h', '--deadline', '1'], { h: good }, [0, 2000]);
    expect(code).toBe(3);
    expect(out).toMatch(/^UNDECIDED: .* not a pass\.\n\nKey "k": undecided, the deadline was reached/);
  });

  test('prints the verdict as JSON with --json', async () => {
    const { code, out } = await command(['check', 'h', '--json'], { h: stale });
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      kind: 'violation',
      linearizability: { violations: [{ key: 'k', explanation: { kind: 'stale-read' } }] },
    });
  });

  test.each([
    ['a missing file', ['check', 'nowhere'], /no such file: nowhere/],
    ['a file of another kind', ['check', 'odd'], /^history-checker: odd: line 1: is not JSON\n$/],
    [
      'a members file of another kind',
      ['check', 'h', '--members', 'odd'],
      /odd: line 1: the file is not JSON/,
    ],
    ['no file', ['check'], /missing required argument 'file'/],
    ['an unknown command', ['chek'], /unknown command/],
    ['a deadline of zero', ['check', 'h', '--deadline', '0'], /above 0/],
  ])('exits with 2 and reports the cause for %s', async (_what, words, message) => {
    const { code, out, err } = await command(words, { h: good, odd: 'hello' });
    expect(code).toBe(2);
    expect(out).toBe('');
    expect(err).toMatch(message);
  });

  test('escapes terminal control characters and line breaks from the input', async () => {
    const evil = 'c\u001b[31m\nnext: rm\u009b2J\u202e';
    const [first, second] = [wrote('a', [0, 1]), wrote('b', [2, 4])];
    const odd = history(first, second, read('a', [6, 8], { client: evil, key: first.key }));
    const members = JSON.stringify({ [evil]: { [first.key]: { value: evil } } });
    const files = {
      h: odd,
      m: members,
      [evil]: 'hello',
      keys: '{"m1":{"k":{"valeu\u009b":1}}}',
    };
    const printed = await Promise.all(
      [
        ['h', '--members', 'm'],
        ['h', '--members', 'm', '--json'],
        [evil],
        ['h\u009b\nnext: rm'],
        ['h', '--members', 'keys'],
      ].map(async (words) => command(['check', ...words], files)),
    );
    for (const { out, err } of printed) {
      expect(`${out}${err}`).not.toMatch(/(?!\n)[\p{Cc}\u202e]|^next:/mu);
      expect(`${out}${err}`).not.toBe('');
    }
    expect(printed[0]?.out).toContain("c\\u001b[31m\\u000anext: rm\\u009b2J\\u202e's read");
  });

  test('distinguishes long values with a common prefix', async () => {
    const [a, b] = ['a', 'b'].map((end) => `${'x'.repeat(60)}${end}`) as [string, string];
    const long = history(wrote(a, [0, 1]), wrote(b, [2, 4]), read(a, [6, 8], { client: 'c2' }));
    const { out } = await command(['check', 'h'], { h: long });
    const written = out.match(/write "x+.*? →/g) ?? [];
    expect(new Set(written).size).toBe(2);
  });

  test('exits with 0 for --help', async () => {
    const { code, out } = await command(['--help'], {});
    expect(code).toBe(0);
    expect(out).toContain('3 undecided');
  });
});
