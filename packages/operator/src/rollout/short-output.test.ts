// @module-tag programs
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tagList } from '@moult/image-builder/internal';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { applyStack } from '../provisioned/rollout/apply-stack.js';
import { previewStack } from '../provisioned/rollout/preview-stack.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import * as images from './report/image-facts.js';
import { awsClients } from '../testing/aws-clients.js';
import { fakeTerraform } from '../testing/fake-terraform.js';
import { recordedSession } from '../testing/recorded-session.js';
import { SimulatedReleases } from '../testing/simulated-releases.js';
import { sayDetails } from '../messages/say-details.js';
import { ShortOutput } from '../messages/short-output.js';
import { createTestFrontend } from '../testing/test-frontend.js';
import { admitStep } from '../testing/run-commands.js';

let folder: string;
let printed: string[];
const screen = { columns: 80, write: (text: string) => printed.push(...text.trimEnd().split('\n')) };

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'moult-short-'));
  printed = [];
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function shortenOutput(log: string, to: ConstructorParameters<typeof ShortOutput>[1]) {
  const shortOutput = new ShortOutput(log, to);
  return { say: (line: string) => shortOutput.write(line), frontend: createTestFrontend({ shortOutput }) };
}

function createOperator(frontend = createTestFrontend()): SimulatedReleases {
  const operator = new SimulatedReleases({
    seed: 7,
    nodes: 3,
    strategy: 'swap',
    needs: 'all',
    canDowngrade: true,
  });
  const { release } = operator.account.session;
  const service = { ...release.service, roleNames: { leader: 'primary', follower: 'standby' } };
  Object.assign(operator.account.session, { frontend, release: { ...release, service } });
  vi.spyOn(images, 'readSystem').mockImplementation((_, id) =>
    Promise.resolve(id === 'ami-1' ? 'Debian 12' : 'Debian 13'),
  );
  return operator;
}

test('an upgrade prints its plan once and a few lines per node in the service’s terms, and logs every line', async () => {
  const log = join(folder, 'apply.log');
  const output = shortenOutput(log, screen);
  const operator = createOperator(output.frontend);
  const said = [
    ...(await operator.run('npx infra-v2 plan', output.say)),
    ...(await operator.run('npx infra-v2 upgrade', output.say)),
  ];
  await expect(`${printed.join('\n').replace(log, 'LOG')}\n`).toMatchFileSnapshot(
    '../messages/__golden__/short-upgrade.transcript.txt',
  );
  expect(printed.join('\n')).not.toMatch(/leader|follower|voter|term \d/);
  expect(readFileSync(log, 'utf8').replaceAll(/^\S+ {2}/gm, '')).toBe(`${said.join('\n')}\n`);
});

test('a plan whose warnings have changed since its approval is not printed again', () => {
  const output = shortenOutput(join(folder, 'apply.log'), screen);
  sayDetails(output, [], ['upgrade', '  1. kv-1', '  !  old', '  !  kept']);
  printed = [];
  sayDetails(output, [], ['upgrade', '  1. kv-1', '  !  kept', '  !  new']);
  sayDetails(output, [], ['upgrade', '  1. kv-2']);
  expect(printed).toEqual(['  !  new', 'upgrade', '  1. kv-2']);
});

test('status and an upgrade with nothing to do use the service’s terms', async () => {
  const operator = createOperator();
  const status = (await operator.run('npx infra-v1 status')).join('\n');
  expect(status).toMatch(/3 of 3 are healthy members, primary \S+$/m);
  expect(status.match(/ {2}(primary|standby)$/gm)).toHaveLength(3);
  await operator.run('npx infra-v2 upgrade');
  expect((await operator.run('npx infra-v2 upgrade')).join('\n')).toMatch(/nothing to do: .*healthy member/);
});

test('a halt uses the service’s terms, in the run and in status', async () => {
  const operator = createOperator();
  operator.onStep = (step) => {
    if (step === 'save-snapshot') operator.scenario.world.service.sickImages.add('ami-1');
  };
  for (const command of ['upgrade', 'status']) {
    const text = (await operator.run(`npx infra-v2 ${command}`)).join('\n');
    expect(text).toMatch(/seen: .*(healthy members|primary)/);
  }
});

test('Terraform’s changes are printed once, unless they differ from the preview or are applied again', async () => {
  const log = join(folder, 'log');
  const output = shortenOutput(log, screen);
  const planning = (action: 'create' | 'update'): ClusterSession => ({
    ...fakeTerraform(recordedSession().session, { changes: [{ type: 'aws_launch_template', action }] })
      .session,
    ...output,
  });
  const counts = (): readonly string[] => printed.splice(0).filter((line) => /^terraform: 1 to/.test(line));
  await previewStack(admitStep(planning('update')), null);
  await applyStack(admitStep(planning('update')));
  expect(counts()).toEqual(['terraform: 1 to change']);
  expect(readFileSync(log, 'utf8').match(/terraform: 1 to change/g)).toHaveLength(2);
  await applyStack(admitStep(planning('update')));
  expect(counts()).toEqual(['terraform: 1 to change']);
  await previewStack(admitStep(planning('update')), null);
  await applyStack(admitStep(planning('create')));
  expect(counts()).toEqual(['terraform: 1 to change', 'terraform: 1 to add']);
});

test.each(['plan', 'upgrade'])(
  'the full output of %s names versions and operating systems',
  async (command) => {
    const operator = createOperator();
    const lines = await operator.run(`npx infra-v2 ${command}`);
    expect(lines.join('\n')).toContain('kv 1 → 2, Debian 12 → Debian 13');
  },
);

test('if the log cannot be written, the run goes on and prints every line', async () => {
  writeFileSync(join(folder, 'file'), '');
  const output = shortenOutput(join(folder, 'file/apply.log'), { write: screen.write });
  const said = await createOperator(output.frontend).run('npx infra-v2 upgrade', output.say);
  expect(printed.filter((line) => !said.includes(line))).toEqual([
    expect.stringContaining('cannot write the log'),
  ]);
  expect(printed).toHaveLength(said.length + 1);
  expect(printed).toContainEqual(expect.stringMatching(/^done: /));
});

test('long lines are wrapped, but not inside a command', () => {
  const output = shortenOutput(join(folder, 'log'), { ...screen, columns: 20 });
  output.say('warning: one two next: three, then run ENV=a npx moult sweep dev');
  output.say('next: npx moult resume dev --because "…"');
  expect(printed).toEqual([
    'warning: one two',
    '       next: three,',
    '       then run',
    '       ENV=a npx moult sweep dev',
    'next: npx moult resume dev --because "…"',
  ]);
});

test.each([
  ['debian-13-amd64-20260101-1', 'Debian 13'],
  ['company-base-7', 'company-base-7'],
  [undefined, null],
])('the operating system of an image built on %s is %s', async (Name, system) => {
  const Tags = tagList({ 'moult:status': 'tested', 'moult:base': 'ami-base' });
  const { ec2 } = awsClients({
    DescribeImagesCommand: (input: object) => ({
      Images: [JSON.stringify(input).includes('ami-base') ? { Name } : { ImageId: 'ami-1', Tags }],
    }),
  });
  expect(await images.readSystem(ec2, 'ami-1')).toBe(system);
});

test('an image built on another image of Moult has the operating system of the original base', async () => {
  const builtOn = (base: string) => tagList({ 'moult:status': 'tested', 'moult:base': base });
  const all = [
    { ImageId: 'ami-patched', Name: 'kv-patched', Tags: builtOn('ami-server') },
    { ImageId: 'ami-server', Name: 'kv-server', Tags: builtOn('ami-debian') },
    { ImageId: 'ami-debian', Name: 'debian-12-amd64-20260101-1' },
  ];
  const { ec2 } = awsClients({
    DescribeImagesCommand: (input: object) => ({
      Images: all.filter(({ ImageId }) => JSON.stringify(input).includes(ImageId)),
    }),
  });
  expect(await images.readSystem(ec2, 'ami-patched')).toBe('Debian 12');
});

test('an image that cannot be read has no known operating system', async () => {
  const { ec2 } = awsClients({ DescribeImagesCommand: () => Promise.reject(new Error('denied')) });
  expect(await images.readSystem(ec2, 'ami-1')).toBeNull();
});
