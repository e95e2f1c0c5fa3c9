import { DescribeInstanceTypesCommand } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { createAccount, newest } from '../testing/recovery-setup.js';
import { restore } from '../testing/backup-commands.js';

const InstanceTypes = [{ EbsInfo: { EbsOptimizedInfo: { BaselineThroughputInMBps: 21.75 } } }];
const describeType = (): Promise<object> => Promise.resolve({ InstanceTypes });

test.each([
  ['a restore', false, describeType, /downtime: 15 min.*sustained 21 MiB/],
  ['a recovery', true, describeType, /downtime: 29 min.*sustained 21 MiB/],
  [
    'a restore that cannot read it',
    false,
    () => Promise.reject(new Error('denied')),
    /downtime: 3 min.*is unknown/,
  ],
])("the instance's EBS bandwidth in the estimate of %s", async (_, fromSurvivor, answer, expected) => {
  const { session } = await (fromSurvivor ? createAccount(9, null, null) : createAccount(9, 9, 9));
  const { ec2Reads } = session.clients;
  const send = ec2Reads.send.bind(ec2Reads) as (command: object) => Promise<object>;
  ec2Reads.send = (command: object) =>
    command instanceof DescribeInstanceTypesCommand ? answer() : send(command);
  const said: string[] = [];
  await restore({ ...session, say: (line) => void said.push(line) }, { ...newest, fromSurvivor });
  expect(said.join(' ')).toMatch(expected);
});
