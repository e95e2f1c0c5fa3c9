import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expectReason, imageStore } from '@moult/laboratory';
import { readRehearsalRecord } from '@moult/operator/internal';
import { outcomeSchema } from '@moult/rehearsal';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { readExample } from './described-cluster.js';

vi.setConfig({ testTimeout: 1_800_000, hookTimeout: 600_000 });

const example = await readExample('keystore');
let team: TeamFolder;

beforeAll(async () => {
  team = await TeamFolder.installPacked();
  team.variables = { ...terraformVariables(), MOULT_HOME: dirname(imageStore), MOULT_VERBOSE: '' };
  await team.write('keystore.moult.yaml', example);
  await team.moult('init keystore');
  const commit =
    'git init -q && git add moult.config.ts keystore.moult.yaml && git -c user.name=a -c user.email=a@example.com commit -qm a';
  expect(await team.run('sh', '-c', commit)).toEqual({ code: 0, said: '' });
  await team.edit("version: '3.4.23'", "version: '3.5.16'");
});

afterAll(() => team[Symbol.asyncDispose]());

/** Rehearses the upgrade with a changed description, and returns the output. */
async function rehearse(description: string, flags: string, code: number): Promise<string> {
  await team.write('keystore.moult.yaml', description);
  const said = await team.moult(`rehearse --record record.json ${flags}`.trim(), code);
  process.stdout.write(`${said}\n`);
  return said;
}

function edit(from: string, to: string): string {
  expect(example).toContain(from);
  return example.replace(from, to);
}

/** Reads the outcome of the rehearsal that printed `said`. */
async function readOutcome(said: string) {
  const [, report = ''] = /^report: (.*)$/m.exec(said) ?? [];
  const outcome = outcomeSchema.parse(
    JSON.parse(await readFile(join(dirname(report), 'outcome.json'), 'utf8')),
  );
  if (outcome.outcome !== 'told') throw new Error(outcome.error);
  const failures = outcome.verdict.causes.filter(({ kind }) => kind === 'failed').map(({ says }) => says);
  return { ...outcome, failures };
}

const readRecord = () => readRehearsalRecord(join(team.path, 'record.json'));

test('the upgrade of a described service passes, and leaves a record', async () => {
  const said = await rehearse(example, '', 0);
  expect((await readOutcome(said)).acknowledged).toBeGreaterThan(100);
  expect(said).toMatch(/^0 of [\d,]+ acknowledged writes lost$/m);
  expect(said).not.toContain('term 0');
  expect(await readRecord()).toMatchObject({
    from: { serviceVersion: '3.4.23' },
    to: { serviceVersion: '3.5.16' },
    descriptionDigest: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
  });
});

test('one hidden key fails a rehearsal that survives the death of a member', async () => {
  const hiding = edit('"$MOULT_KEY_PREFIX"\n', '"$MOULT_KEY_PREFIX" | grep -v -e -0000020\n');
  const { failures } = await readOutcome(await rehearse(hiding, '--scenario lose-a-member', 1));
  expect(failures).toEqual([expect.stringMatching(/write was lost.*lacks 1 of \d+ .*-0000020/)]);
  expect(await readRecord()).toBeNull();
});

test('a finalization that deletes a key fails the rehearsal', async () => {
  const finalize = `finalize:
  ask: { format: { run: [etcdctl, get, format, --print-value-only], as: text } }
  done: format == series
  change: raise the format to {series}
  call:
    run: [sh, -c, 'etcdctl get "" --prefix --keys-only | grep -e -0000020 | xargs etcdctl del; etcdctl put format {series}']
`;
  const { failures, finalized } = await readOutcome(await rehearse(`${example}${finalize}`, '', 1));
  expect(finalized?.target).toBe('3.5.16');
  expect(failures).toEqual([expect.stringMatching(/write was lost.*lacks 1 of \d+ .*-0000020/)]);
  expect(await readRecord()).toBeNull();
});

test('a rehearsal in which no write is acknowledged fails, and quotes the script', async () => {
  const said = await rehearse(
    edit('while read -r key; do', 'etcdctl no-such-verb\n    while read -r key; do'),
    '',
    1,
  );
  expectReason({ said }, 'workload-failed');
  expect(said).toMatch(/workload\.write .*last output: .*no-such-verb/);
  expect(await readRecord()).toBeNull();
});

test('without a workload, a killed upgrade is resumed, but there is no verdict and no record', async () => {
  const said = await rehearse(example.slice(0, example.indexOf('\nworkload:')), '--scenario crash-runner', 1);
  expect(await readOutcome(said)).toMatchObject({
    verdict: { kind: 'no-verdict' },
    failures: [],
  });
  expect(said).toContain('keystore 3.4.23 → 3.5.16');
  expect(said).toContain('lost writes were not checked');
  expect(said).toContain('record: none');
  expect(await readRecord()).toBeNull();
});

test('an image that never becomes healthy is rolled back', async () => {
  const said = await rehearse(`${example}rollbacks: ['3.5 -> 3.4']\n`, '--scenario bad-image', 0);
  expect(said).toMatch(/^0 of [\d,]+ acknowledged writes lost$/m);
});
