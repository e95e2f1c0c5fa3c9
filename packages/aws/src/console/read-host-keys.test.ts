import { expect, test } from 'vitest';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { readHostKeys } from './read-host-keys.js';

test('a console without host keys is reported with the kernel parameter that shows them', async () => {
  const { ec2 } = scriptedEc2({ GetConsoleOutput: [`<output>${btoa('login:')}</output>`] });
  await expect(readHostKeys(ec2, 'i-1', { deadlineMs: 50, everyMs: 10 })).rejects.toMatchObject({
    name: 'DeadlinePassed',
    message: expect.stringContaining('console=ttyS0 is the last console=') as string,
  });
});
