import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Testbed } from '@moult/guest-files/internal/testbed';
import { z } from 'zod';
import { callKiller, type CallPoint } from './call-killer.js';
import { commandLine } from './command-line.js';

const root = join(import.meta.dirname, '../../../..');
const started = z.object({ kind: z.literal('step-started'), step: z.string() });

/** The progress and the exit signal of a killed build. */
export interface KilledBuild {
  /** The steps that had started. A very short step may have finished before the signal arrived. */
  readonly steps: readonly string[];
  readonly signal: string | null;
}

/** The point at which to kill a build: the start of a step, or one API call in it. */
export interface KillPoint {
  readonly name: string;
  readonly step: string;
  /** Omit to send the signal when the step starts. */
  readonly call?: CallPoint;
  /** True if the image is already published at this point, so that the next build reuses it. */
  readonly published: boolean;
  /** The flag of the build to kill. Default: `--force`. */
  readonly flag?: '--test';
}

/** The steps that a build of the minimal test image runs before it publishes, in order. */
export const stepsBeforePublishing: readonly string[] = [
  'find base',
  'obtain sources',
  'remove leftovers',
  'open access',
  'launch build instance',
  'start build instance',
  'read host keys of build instance',
  'log in on build instance',
  'upload',
  'provision provision.sh',
  'clean',
  'stop build instance',
  'create image',
  'launch test instance',
  'start test instance',
  'read host keys of test instance',
  'log in on test instance',
  'test test',
];

/**
 * Points for killing an image build at which an EC2 call has taken effect but its response has not arrived, so only a tag links the
 * resource to the build. Removing an image takes two calls, the second for its snapshot; only a `--test` build makes them.
 */
const unheard: readonly KillPoint[] = (
  [
    ['open access', { action: 'ImportKeyPair', when: 'after' }],
    ['open access', { action: 'CreateSecurityGroup', when: 'after' }],
    ['launch build instance', { action: 'RunInstances', when: 'after' }],
    ['create image', { action: 'CreateImage', when: 'after' }],
    ['launch test instance', { action: 'RunInstances', when: 'after', nth: 2 }],
    ['remove image', { action: 'DeregisterImage', when: 'after' }, '--test'],
    ['remove image', { action: 'DeleteSnapshot', when: 'before' }, '--test'],
  ] as const
).map(([step, call, flag]): KillPoint => {
  const name = `${step}, ${call.when} ${call.action}`;
  return { name, step, call, published: false, ...(flag === undefined ? {} : { flag }) };
});

/**
 * The EC2 calls at which a build is killed in steps that finish too quickly for a signal. Publishing is two calls: one sets the image's
 * status tag, after which the image must be kept, and one removes the build's tag. The later calls remove temporary resources.
 */
const calls = [
  ['publish', 'CreateTags', 'before'],
  ['publish', 'CreateTags', 'after'],
  ['publish', 'DeleteTags', 'before'],
  ['publish', 'DeleteTags', 'after'],
  ['terminate test instance', 'TerminateInstances', 'before'],
  ['terminate test instance', 'TerminateInstances', 'after'],
  ['delete security group', 'DeleteSecurityGroup', 'before'],
  ['delete security group', 'DeleteSecurityGroup', 'after'],
  ['delete key pair', 'DeleteKeyPair', 'before'],
  ['delete key pair', 'DeleteKeyPair', 'after'],
] as const;

/** Every point at which the campaign kills a build of the minimal test image. */
export const killPoints: readonly KillPoint[] = [
  ...stepsBeforePublishing.map((step): KillPoint => ({ name: step, step, published: false })),
  ...calls.map(([step, action, when], index): KillPoint => {
    // The image counts as published at every one of these calls except the first, which is killed before the status tag is set.
    return { name: `${step}, ${when} ${action}`, step, call: { action, when }, published: index > 0 };
  }),
  ...unheard,
  // Also kill the build when its test instance is already terminated, but its build instance is not.
  { name: 'terminate build instance', step: 'terminate build instance', published: true },
];

/** Builds a folder's image with the command line and kills the process at the given point. */
export async function killedBuild(testbed: Testbed, folder: string, at: KillPoint): Promise<KilledBuild> {
  const [program, ...args] = [...commandLine, 'build', folder, '--json', at.flag ?? '--force'];
  // A mutable object, because the proxy is created before the process that it kills.
  const victim = { kill: (): void => undefined };
  await using proxy =
    at.call === undefined
      ? undefined
      : await callKiller(testbed.cloud.endpoint, at.call, () => {
          victim.kill();
        });
  const child = spawn(program, [...args, '--subnet', testbed.subnetId], {
    cwd: root,
    env: {
      ...process.env,
      ...testbed.cloud.env,
      ...(proxy === undefined ? {} : { AWS_ENDPOINT_URL: proxy.endpoint }),
      XDG_CACHE_HOME: testbed.cacheDir,
    },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  victim.kill = () => void child.kill('SIGKILL');
  const begun: string[] = [];
  const ended = new Promise<string | null>((resolve) => {
    child.once('close', (_code, signal) => {
      resolve(signal);
    });
  });
  createInterface({ input: child.stderr }).on('line', (line) => {
    if (!line.startsWith('{')) return;
    const event = started.safeParse(JSON.parse(line));
    if (!event.success) return;
    begun.push(event.data.step);
    if (at.call === undefined && event.data.step === at.step) victim.kill();
  });
  return { signal: await ended, steps: begun };
}
