import { expect, test } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { moultProgram } from './moult-program.js';
import { releaseProgram, type ReleaseToLoad } from './release-program.js';

const release = {
  name: 'infra-v1',
  image: { name: 'kv', version: 'v1' },
  package: { name: 'infra-v1', version: '1.0.0' },
  load: () => Promise.reject(new Error('A typo must not load the release.')),
} as ReleaseToLoad;

async function mistype(line: string): Promise<string> {
  const [program, ...args] = line.split(' ');
  const { code, stderr } = await captureOutput(() =>
    program === 'moult' ? moultProgram(args, {}) : releaseProgram(release, args, {}),
  );
  expect(code).toBe(1);
  return stderr;
}

test.each([
  ['moult aply prod', 'Did you mean apply?'],
  ['moult STATUS prod', 'Did you mean status?'],
  ['infra-v1 upgrad', 'Did you mean upgrade?'],
  ['moult deploy prod', 'moult apply ENV'],
  ['moult resize prod', 'Change nodes'],
  ['moult reboot prod', '--reboot'],
  ['moult validate', 'moult list'],
  ['infra-v1 deploy', 'The command upgrade'],
  ['moult cluster deploy orders', 'The command upgrade'],
  ['moult service print kafak', 'Did you mean kafka?'],
  ['moult adopt orders --service ectd', 'Did you mean etcd?'],
  ['moult rotate-passwords prod', '--passwords'],
  ['moult prod status --json', 'moult status prod --json'],
  ['moult cluster orders status', 'moult cluster status orders'],
])('%s prints "%s"', async (line, hint) => {
  expect(await mistype(line)).toContain(hint);
});

test.each([
  'moult destory prod',
  'moult restor prod',
  'moult finalise prod',
  'moult cluster relase orders',
  'infra-v1 destry',
  'infra-v1 resize',
  'moult image prun',
  'moult image remov',
])('%s suggests nothing', async (line) => {
  expect(await mistype(line)).toMatch(/^error: unknown command '\w+'\n$/);
});

test('a misspelled option of a destructive command gets no guess', async () => {
  expect(await mistype('moult destroy prod --delete-dat')).toBe("error: unknown option '--delete-dat'\n");
});
