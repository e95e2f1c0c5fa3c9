import { join } from 'node:path';
import { startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { prune } from '@moult/image-builder';
import { changeStatus, type BuildResult, type RefusalKind } from '@moult/image-builder/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { command, commandLine, type CommandEnd } from './testing/command-line.js';
import { stepsBeforePublishing } from './testing/killed-build.js';
import { inventory } from './testing/nothing-left.js';

const folder = join(import.meta.dirname, 'testing/light');
let testbed: Testbed;
beforeAll(async () => {
  testbed = await startTestbed();
});
afterAll(() => testbed[Symbol.asyncDispose]());

/** Polls, because Describe calls are eventually consistent. Two seconds is eight times the simulated lag. */
const settled = { timeout: 2000, interval: 100 };

/** Builds the minimal test image and sends SIGINT when the given step starts. */
function interruptedAt(at: string, flag: '--force' | '--test' | '--verbose'): Promise<CommandEnd> {
  const args = ['build', folder, '--json', flag, '--subnet', testbed.subnetId];
  return command(testbed, [...commandLine, ...args], (line, signal) => {
    if (!line.startsWith('{')) return;
    const event = JSON.parse(line) as { readonly kind: string; readonly step?: string };
    if (event.kind === 'step-started' && event.step === at) signal('SIGINT');
  });
}

/** The output line with a build's reason code. */
const reasonLine = (kind: RefusalKind): string => `reason: ${kind}`;

const heard = /^interrupted: /m;

const nothingNew = async (before: Record<string, string[]>): Promise<void> => {
  await testbed.cloud.idle();
  await expect.poll(() => inventory(testbed.ec2), settled).toEqual(before);
};

test.each([
  ...stepsBeforePublishing.map((step) => [step, '--force'] as const),
  // `--force` and `--test` skip the search for an unchanged image, so this case passes `--verbose`, which does not affect the steps.
  ['look for an unchanged image', '--verbose'] as const,
])('Ctrl-C at "%s" removes the build’s resources and reports that', async (at, flag) => {
  const before = await inventory(testbed.ec2);
  const end = await interruptedAt(at, flag);
  expect(end.stderr).toMatch(heard);
  expect(end).toMatchObject({ code: 130, stdout: '' });
  expect(end.stderr.trimEnd().split('\n').at(-1)).toBe(reasonLine('interrupted'));
  await nothingNew(before);
});

/**
 * The build steps that follow the image's tests. A build that is interrupted in one of them removes its temporary resources, but keeps and
 * reports the image.
 */
const afterwards = [
  'publish',
  'terminate test instance',
  'terminate build instance',
  'delete security group',
  'delete key pair',
];

test.each(afterwards)('Ctrl-C at "%s" leaves only the finished image', async (at) => {
  const before = await inventory(testbed.ec2);
  const end = await interruptedAt(at, '--force');
  expect(end.stderr).toMatch(heard);
  expect(end.code).toBe(0);
  const { outcome, imageId } = JSON.parse(end.stdout) as BuildResult;
  expect(outcome).toBe('built');
  await testbed.cloud.idle();
  await expect
    .poll(() => inventory(testbed.ec2), settled)
    .toEqual({
      ...before,
      images: [...(before['images'] ?? []), imageId],
      // Allow additional snapshots here, because the new image has one. The test later removes the image and checks that no snapshot is
      // left over.
      snapshots: expect.arrayContaining(before['snapshots'] ?? []) as unknown,
    });
  await changeStatus(testbed.ec2, imageId, 'revoked');
  await expect
    .poll(async () => {
      const { images } = await prune(testbed.ec2, { keep: 1, dryRun: false });
      return images.some(({ image, verdict }) => image.imageId === imageId && verdict === 'remove');
    }, settled)
    .toBe(true);
  await nothingNew(before);
});

test('Ctrl-C at "remove image" of a --test build leaves nothing and prints the result', async () => {
  const before = await inventory(testbed.ec2);
  const end = await interruptedAt('remove image', '--test');
  expect(end.stderr).toMatch(heard);
  expect(end.code).toBe(0);
  expect(JSON.parse(end.stdout)).toMatchObject({ outcome: 'tested' });
  await nothingNew(before);
});
