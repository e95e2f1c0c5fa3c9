import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { TerraformSettings } from './settings.js';
import { Terraform } from './terraform.js';

let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-deadlines-'));
});

afterAll(() => rm(folder, { recursive: true, force: true }));

/** A script that prints one line and then hangs, like a Terraform whose endpoint never responds. */
const hangs = (trap: string): string =>
  `[ "$1" = version ] && exit 1; trap '${trap}' INT; echo began >&2; while :; do sleep 0.05; done`;
/** A hanging script that exits on SIGINT, as Terraform does. */
const heeds = hangs('exit 1');
const heedsNothing = hangs('');

const late = { init: 200, plan: 300, apply: 400, record: 500 };

/** A fake Terraform that runs this script for every command. */
async function terraformThat(script: string, more: Partial<TerraformSettings> = {}): Promise<Terraform> {
  const binary = join(folder, `terraform-${String(Math.random()).slice(2)}`);
  await writeFile(binary, `#!/bin/sh\n${script}\n`);
  await chmod(binary, 0o700);
  const { signal } = new AbortController();
  return new Terraform({
    binary,
    folder,
    log: join(folder, 'log'),
    env: {},
    backend: [],
    graceMs: 20_000,
    onMessage: () => undefined,
    signals: { leave: signal, stop: signal },
    deadlines: late,
    ...more,
  });
}

const works: readonly (readonly [string, number, (terraform: Terraform) => Promise<unknown>])[] = [
  ['init', late.init, (terraform) => terraform.init()],
  ['init', late.init, (terraform) => terraform.migrate()],
  ['plan', late.plan, (terraform) => terraform.plan()],
  ['apply', late.apply, (terraform) => terraform.apply({ file: 'tfplan', changes: [], outputs: [] })],
  ['record', late.record, (terraform) => terraform.unlock('1')],
  ['record', late.record, (terraform) => terraform.untaint(['a.b'])],
  ['record', late.record, (terraform) => terraform.forget(['a.b'])],
];

test.each(works)(
  'a hanging %s is interrupted after %i ms, and the timeout is reported',
  async (name, ms, call) => {
    await expect(call(await terraformThat(heeds))).rejects.toMatchObject({
      name: 'TerraformFailed',
      message: expect.stringMatching(`^${name} .* ${String(ms / 1_000)} s .*interrupted.*released`) as string,
      advice: `read ${join(folder, 'log')}`,
    });
  },
);

test('a process that ignores the interrupt is killed, and onEnd reports it', async () => {
  const told: string[] = [];
  const terraform = await terraformThat(heedsNothing, {
    graceMs: 500,
    deadlines: { plan: 3_000 },
    onEnd: (how) => told.push(how),
  });
  await expect(terraform.plan()).rejects.toThrow(/killed.*lock remains/);
  expect(told).toEqual(['killed']);
});

// Safety rule: a state lock that appears during a command that takes none belongs to another process, and must not be recorded as Moult's.
test('every call reports whether it takes the state lock', async () => {
  const told: string[] = [];
  const terraform = await terraformThat(`echo '{}'`, {
    onProcess: (_, does) => told.push(does),
    deadlines: {},
  });
  for (const [, , call] of works) await call(terraform);
  const [none, takes] = ['takes-none', 'takes-lock'];
  expect(told).toEqual([none, none, takes, takes, none, takes, takes]);
});

test.each(works.slice(3))(
  '%s (%i ms) is stopped by the second interrupt, and not by the first',
  async (_, __, call) => {
    const [first, second] = [new AbortController(), new AbortController()];
    const terraform = await terraformThat(heeds, {
      signals: { leave: first.signal, stop: second.signal },
      deadlines: {},
      onProcess: () => {
        first.abort();
        setTimeout(() => second.abort(), 300);
      },
    });
    const began = performance.now();
    await expect(call(terraform)).rejects.toMatchObject({ name: 'AbortError' });
    expect(performance.now() - began).toBeGreaterThan(280);
  },
);

test('nothing is started after a stop request, or if mayStart rejects', async () => {
  const script = `echo started >> ${join(folder, 'started')}`;
  const signals = { leave: AbortSignal.abort(), stop: AbortSignal.abort() };
  await expect((await terraformThat(script, { signals })).unlock('1')).rejects.toThrow('not started');
  const mayStart = (): Promise<never> => Promise.reject(new Error('the lease was lost'));
  await expect((await terraformThat(script, { mayStart })).forget(['a.b'])).rejects.toThrow(
    'the lease was lost',
  );
  await expect(readFile(join(folder, 'started'))).rejects.toThrow('ENOENT');
});

test('a command without JSON output fails with its text, and its time is counted', async () => {
  const terraform = await terraformThat(`echo 'Error: no such state' >&2; exit 1`);
  await expect(terraform.forget(['a.b'])).rejects.toThrow('no such state');
  expect(terraform.workedMs).toBeGreaterThan(0);
});

// Safety rule: Terraform must use the default workspace, because Moult reads that workspace's state from S3.
test("the user's workspace, arguments and data folder do not reach Terraform", async () => {
  const theirs = {
    TF_WORKSPACE: 'staging',
    TF_CLI_ARGS_plan: '-destroy',
    TF_DATA_DIR: '/tmp/x',
    TF_LOG: 'TRACE',
  };
  Object.assign(process.env, theirs);
  try {
    const seen = join(folder, 'seen');
    await (await terraformThat(`env > ${seen}`, { env: { AWS_REGION: 'eu-west-1' }, deadlines: {} })).plan();
    const lines = (await readFile(seen, 'utf8')).split('\n');
    expect(lines.filter((line) => /^TF_(WORKSPACE|CLI_ARGS|DATA_DIR|LOG=)/.test(line))).toEqual([
      'TF_WORKSPACE=default',
    ]);
    expect(lines).toContain('AWS_REGION=eu-west-1');
  } finally {
    for (const name of Object.keys(theirs)) Reflect.deleteProperty(process.env, name);
  }
});

test('a JSON line that is not a diagnostic is not reported as the cause of a failure', async () => {
  const terraform = await terraformThat(`echo '{"@level":"info","type":"version"}'; exit 2`, {
    deadlines: {},
  });
  await expect(terraform.plan()).rejects.toThrow(/ended with 2/);
});

test('a missing or outdated Terraform is reported with the required version', async () => {
  const advice = expect.stringMatching(/1\.10 .*MOULT_TERRAFORM/) as string;
  const none = await terraformThat('', { binary: 'terraform-that-is-not-here', deadlines: {} });
  await expect(none.init()).rejects.toMatchObject({
    message: expect.stringContaining('terraform-that-is-not-here') as string,
    advice,
  });
  const script = `[ "$1" = version ] && echo '{"terraform_version":"1.5.7"}' && exit; echo 'Usage: terraform'; exit 1`;
  const old = await terraformThat(script, { deadlines: {} });
  await expect(old.init()).rejects.toMatchObject({
    message: expect.stringContaining('1.5.7') as string,
    advice,
  });
  await expect(old.migrate()).rejects.toMatchObject({
    message: expect.stringContaining('1.5.7') as string,
    advice,
  });
});
