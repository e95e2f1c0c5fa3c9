import { CommandFailed } from '@moult/cli';
import { expect, test } from 'vitest';
import { scenarios } from '../scenario/scenarios.js';
import { outcomeSchema } from '../report/outcome-schema.js';
import { program } from './program.js';
import type { RehearsalRequest } from '../request/request.js';
import type { RehearsalResult } from '../report/result.js';

interface Typed {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  /** What was to be rehearsed. */
  readonly asked: readonly RehearsalRequest[];
  /** What was asked of an account of AWS. */
  readonly account: readonly string[];
}

const stopped: RehearsalResult = { kind: 'stopped', left: { kind: 'nothing' } };

/** Types a command line where rehearsals end at once. */
async function typed(
  args: readonly string[],
  end: () => Promise<RehearsalResult> = () => Promise.resolve(stopped),
  inAccount: () => Promise<void> = () => Promise.resolve(),
): Promise<Typed> {
  const written = { out: '', err: '' };
  const asked: RehearsalRequest[] = [];
  const account: string[] = [];
  const noted = (what: string) => () => {
    account.push(what);
    return inAccount();
  };
  const code = await program(args, {
    environment: { AWS_REGION: 'eu-north-1' },
    seed: 42,
    out: (text) => (written.out += text),
    err: (text) => (written.err += text),
    rehearse: (request) => {
      asked.push(request);
      return end();
    },
    account: { agree: noted('agree'), cleanUp: noted('clean up') },
  });
  return { code, ...written, asked, account };
}

test('--help is an answer: on standard output, with every scenario, and 0', async () => {
  const { code, out, err, asked } = await typed(['--help']);
  expect([code, err, asked]).toEqual([0, '', []]);
  for (const { name, says } of scenarios) expect(out).toMatch(new RegExp(`^  ${name} +${says}$`, 'm'));
  expect(out).toContain('130 stopped before there was a verdict');
});

test.each([
  [['--scenario', 'earthquake'], `--scenario must be one of ${scenarios.map(({ name }) => name).join(', ')}`],
  [
    ['--service', 'zookeeper'],
    '--service must be one of consul, consul-os, consul-v3, consul-tokens, etcd, etcd-v3, etcd-login, postgres, postgres-major, cassandra, mongodb',
  ],
  [['--nodes', '4'], '--nodes must be 3 or 5'],
  [['--strategy', 'hope'], '--strategy must be swap or replace'],
  [['--latency', 'slow'], '--latency must be fast or ec2'],
  [['--cloud', 'azure'], '--cloud must be local or aws'],
  [['--region', ''], '--region must not be empty'],
  [['--seed', 'seven'], '--seed must be a whole number'],
  [['--seed', '7.5'], '--seed must be a whole number'],
  [['--seed', ''], '--seed must be a whole number'],
  [['--seed', '-1'], '--seed must not be negative'],
  [['--seed', '4294967296'], '--seed is too large'],
  [['--max-outage', ''], '--max-outage must be a number of seconds'],
  [['--max-outage', 'long'], '--max-outage must be a number of seconds'],
  [['--max-outage', '0'], '--max-outage must be above 0'],
  [['--max-outage', '601'], '--max-outage is too long'],
  [
    ['--cloud', 'aws', '--scenario', 'stuck-detach'],
    '--scenario stuck-detach makes things go wrong that only the local cloud can make go wrong',
  ],
  [
    ['--cloud', 'aws', '--latency', 'ec2'],
    '--latency is for the local cloud; AWS takes the time that it takes',
  ],
  [['--clean-up'], '--clean-up is for --cloud aws; npx @moult/local-cloud down --all removes local ones'],
  [['--seed'], "error: option '--seed <number>' argument missing"],
  [['--sed', '7'], "error: unknown option '--sed' (Did you mean --seed?)"],
  [['prod', 'upgrade'], 'error: too many arguments. Expected 1 argument but got 2.'],
])('%j is 1 and one sentence, and nothing is begun', async (args, sentence) => {
  expect(await typed(args)).toEqual({
    code: 1,
    out: '',
    err: `${sentence}\nreason: invalid-input\n`,
    asked: [],
    account: [],
  });
  const { code, out, err } = await typed(['--json', ...args]);
  expect([code, err]).toEqual([1, `${sentence}\nreason: invalid-input\n`]);
  expect(outcomeSchema.parse(JSON.parse(out))).toMatchObject({ outcome: 'failed', error: sentence });
});

test('what was typed is rehearsed, and how that ended is the answer', async () => {
  const { code, out, asked } = await typed(['--json', '--cloud', 'aws', '--nodes', '5']);
  expect(asked).toMatchObject([{ nodes: 5, cloud: 'aws', region: 'eu-north-1', seed: 42, json: true }]);
  expect(code).toBe(130);
  expect(outcomeSchema.parse(JSON.parse(out))).toMatchObject({
    next: expect.stringMatching(
      /^npm run rehearse -- .*--nodes 5 .*--seed 42 .*--region eu-north-1$/,
    ) as string,
  });
});

test('a rehearsal that breaks off where nobody thought of it is 1, and one object all the same', async () => {
  const { code, out, err } = await typed(['--json'], () => Promise.reject(new Error('no space left')));
  expect(code).toBe(1);
  expect(err).toMatch(/^rehearsal: no space left\n/);
  expect(outcomeSchema.parse(JSON.parse(out))).toMatchObject({
    outcome: 'failed',
    error: 'no space left',
    left: { kind: 'not-looked' },
  });
});

test('on AWS a person agrees before anything is rehearsed, and on the local cloud nobody is asked', async () => {
  expect(await typed(['--cloud', 'aws'])).toMatchObject({ account: ['agree'], asked: [{ cloud: 'aws' }] });
  expect(await typed([])).toMatchObject({ account: [], asked: [{ cloud: 'local' }] });
});

test('who does not agree, or whose account cannot bear it, has nothing rehearsed and reads why', async () => {
  const no = () => Promise.reject(CommandFailed.of('declined', 1, 'Nothing was made.', 'try again'));
  expect(await typed(['--cloud', 'aws'], undefined, no)).toMatchObject({
    code: 1,
    err: 'Nothing was made.\nreason: declined\nnext: try again\n',
    asked: [],
  });
  const stop = () => Promise.reject(new DOMException('nothing was changed', 'AbortError'));
  expect(await typed(['--cloud', 'aws'], undefined, stop)).toMatchObject({
    code: 130,
    err: 'nothing was changed\nreason: interrupted\n',
    asked: [],
  });
});

test('--clean-up removes and rehearses nothing', async () => {
  const { code, account, asked } = await typed(['--cloud', 'aws', '--clean-up']);
  expect([code, account, asked]).toEqual([0, ['clean up'], []]);
});
