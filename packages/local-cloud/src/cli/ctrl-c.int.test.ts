import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { leavings, nothing } from '../machines/testing/leavings.js';
import {
  clientOf,
  cloudIdIn,
  endAll,
  finished,
  follow,
  main,
  oneMachine,
  stateDirOf,
  vpcIdsOf,
} from './testing/commands.js';

afterEach(endAll);

/** The control character that a terminal receives for Ctrl-C. */
const ctrlC = '\u0003';

const workspace = join(import.meta.dirname, '../../../..');

test.each<[program: string, command: string, subnet: string, code: number]>([
  // The terminal signals both npx and the command, and npx forwards the signal. If its shell is bash, which execs the command, the command
  // receives it twice within a millisecond or two.
  ['npx', `npx --call '"${process.execPath}" "${main}" up --seed 1'`, '10.98.2.0/24', 130],
  // Nx also receives the signal and waits for the command, but does not preserve its exit code.
  ['nx', 'npx nx run local-cloud:up --seed=1', '10.98.3.0/24', 1],
])(
  'one Ctrl-C in a terminal stops a cloud that %s started and leaves nothing behind',
  async (_, command, subnet, code) => {
    const terminal = follow(
      spawn('script', ['--quiet', '--flush', '--return', '--command', command, '/dev/null'], {
        cwd: workspace,
        stdio: ['pipe', 'pipe', 'pipe'],
        env: { ...process.env, NPM_CONFIG_SCRIPT_SHELL: '/bin/bash', NPM_CONFIG_PROGRESS: 'false' },
      }),
    );
    const said = (): string => terminal.text.out;
    await expect.poll(said, { timeout: 120_000 }).toContain('Ctrl-C ends it');
    await expect.poll(said).toContain('export AWS_DEFAULT_REGION=');
    const cloudId = cloudIdIn(said());
    const { env, ec2 } = clientOf(said());
    const id = await oneMachine(ec2, subnet);
    await expect.poll(said, { timeout: 60_000 }).toMatch(new RegExp(`${id} .* running `));

    const vpcIds = await vpcIdsOf(ec2);
    const stateDir = stateDirOf(cloudId);
    expect((await leavings([cloudId], stateDir, vpcIds))['bridges']).toHaveLength(1);

    terminal.child.stdin?.write(ctrlC);
    expect(await terminal.ended).toEqual([code, null]);

    expect(said()).toContain('Stopping the cloud.');
    expect(said()).not.toContain('Interrupted twice');
    await expect(fetch(env['AWS_ENDPOINT_URL'] ?? '')).rejects.toThrow();
    expect(await leavings([cloudId], stateDir, vpcIds)).toEqual(nothing);
    expect((await finished('status', '--json')).out).not.toContain(cloudId);
  },
);
