import type { ClusterRelease } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { runReleaseCommand } from './run-release-command.js';

test.each(['two', '0', '1.5'])(
  "a release's policy refuses --part %s before it reads anything",
  async (part) => {
    const invocation = {
      release: {} as ClusterRelease,
      args: [],
      environment: {},
      operands: [],
      serviceNames: [],
    };
    await expect(runReleaseCommand('policy', { ...invocation, options: { part } })).rejects.toMatchObject({
      reasons: ['invalid-input'],
      message: expect.stringContaining(`--part: ${part} is not`) as string,
    });
  },
);
