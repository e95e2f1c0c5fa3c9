import type { ClusterSession } from '@moult/operator/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as commands from './execute-command.js';
import { issueAccess, issueSharedAccess } from './issue-access.js';

test.each([issueAccess, issueSharedAccess])(
  '%o asks for no lifetime, which most services refuse',
  async (issue) => {
    const execute = vi.spyOn(commands, 'executeOnRelease').mockResolvedValue({ files: { password: 'a' } });
    onTestFinished(() => execute.mockRestore());
    expect(await issue({ config: { environment: 'test' } } as ClusterSession)).toEqual({ password: 'a' });
    expect(execute.mock.calls[0]?.[1]).not.toHaveProperty('days');
  },
);
