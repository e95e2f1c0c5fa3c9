import { CommandFailed } from '@moult/service';
import { expect, test } from 'vitest';
import { scenarios } from '../scenario/scenarios.js';
import { outcomeSchema } from '../report/outcome-schema.js';
import { runProgram } from './program.js';
import type { RehearsalRequest } from '../request/request.js';
import type { RehearsalResult } from '../report/result.js';

interface CommandEnd {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  /** The rehearsals that were requested. */
  readonly asked: readonly RehearsalRequest[];
  /** The account commands that were called. */
  readonly account: readonly string[];
}

const stopped: RehearsalResult = { kind: 'stopped', left: { kind: 'nothing' } };

/** Runs the command with a fake rehearsal that ends at once. */
async function runCommand(
  args: readonly string[],
  end: () => Promise<RehearsalResult> = () => Promise.resolve(stopped),
  inAccount: () => Promise<void> = () => Promise.resolve(),
): Promise<CommandEnd> {
  const written = { out: '', err: '' };
  const asked: RehearsalRequest[] = [];
  const account: string[] = [];
  const noted = (what: string) => () => {
    account.push(what);
    return inAccount();
  };
  const code = await runProgram(args, {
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

test('--help lists every scenario on standard output, and exits with 0', async () => {
  const { code, out, err, asked } = await runCommand(['--help']);
  expect([code, err, asked]).toEqual([0, '', []]);
  for (const { name, says } of scenarios) expect(out).toMatch(new RegExp(`^  ${name} +${says}$`, 'm'));
  expect(out).toContain('130 interrupted before a verdict');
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
  [['--load', 'light'], '--load must be heavy'],
  [['--max-outage', ''], '--max-outage must be a number of seconds'],
  [['--max-outage', 'long'], '--max-outage must be a number of seconds'],
  [['--max-outage', '0'], '--max-outage must be above 0'],
  [['--max-outage', '601'], '--max-outage is too long'],
  [
    ['--cloud', 'aws', '--scenario', 'stuck-detach'],
    '--scenario stuck-detach injects faults, which requires --cloud local',
  ],
  [
    ['--cloud', 'aws', '--latency', 'ec2'],
    '--latency applies only to the local cloud; omit it with --cloud aws',
  ],
  [['--clean-up'], '--clean-up is for --cloud aws; npx @moult/local-cloud down --all removes local ones'],
  [['--seed'], "error: option '--seed <number>' argument missing"],
  [['--sed', '7'], "error: unknown option '--sed' (Did you mean --seed?)"],
  [['prod', 'upgrade'], 'error: too many arguments. Expected 1 argument but got 2: prod, upgrade.'],
])('%j exits with 1 and one sentence, and starts nothing', async (args, sentence) => {
  expect(await runCommand(args)).toEqual({
    code: 1,
    out: '',
    err: `${sentence}\nreason: invalid-input\n`,
    asked: [],
    account: [],
  });
  const { code, out, err } = await runCommand(['--json', ...args]);
  expect([code, err]).toEqual([1, `${sentence}\nreason: invalid-input\n`]);
  expect(outcomeSchema.parse(JSON.parse(out))).toMatchObject({ outcome: 'failed', error: sentence });
});

test('the flags become the request, and the rehearsal’s result becomes the output', async () => {
  const { code, out, asked } = await runCommand(['--json', '--cloud', 'aws', '--nodes', '5']);
  expect(asked).toMatchObject([{ nodes: 5, cloud: 'aws', region: 'eu-north-1', seed: 42, json: true }]);
  expect(code).toBe(130);
  expect(outcomeSchema.parse(JSON.parse(out))).toMatchObject({
    next: expect.stringMatching(
      /^npm run rehearse -- .*--nodes 5 .*--seed 42 .*--region eu-north-1$/,
    ) as string,
  });
});

test('an unexpected error exits with 1, and still prints one JSON object', async () => {
  const { code, out, err } = await runCommand(['--json'], () => Promise.reject(new Error('no space left')));
  expect(code).toBe(1);
  expect(err).toMatch(/^rehearsal: no space left\n/);
  expect(outcomeSchema.parse(JSON.parse(out))).toMatchObject({
    outcome: 'failed',
    error: 'no space left',
    left: { kind: 'not-looked' },
  });
});

test('confirmation is required on AWS, and not on the local cloud', async () => {
  expect(await runCommand(['--cloud', 'aws'])).toMatchObject({
    account: ['agree'],
    asked: [{ cloud: 'aws' }],
  });
  expect(await runCommand([])).toMatchObject({ account: [], asked: [{ cloud: 'local' }] });
});

test('a declined prompt or an unprepared account starts no rehearsal, and prints the reason', async () => {
  const no = () => Promise.reject(CommandFailed.of('declined', 1, 'Nothing was made.', 'try again'));
  expect(await runCommand(['--cloud', 'aws'], undefined, no)).toMatchObject({
    code: 1,
    err: 'Nothing was made.\nreason: declined\nnext: try again\n',
    asked: [],
  });
  const stop = () => Promise.reject(new DOMException('nothing was changed', 'AbortError'));
  expect(await runCommand(['--cloud', 'aws'], undefined, stop)).toMatchObject({
    code: 130,
    err: 'nothing was changed\nreason: interrupted\n',
    asked: [],
  });
});

test('--clean-up deletes leftovers and starts no rehearsal', async () => {
  const { code, account, asked } = await runCommand(['--cloud', 'aws', '--clean-up']);
  expect([code, account, asked]).toEqual([0, ['clean up'], []]);
});
