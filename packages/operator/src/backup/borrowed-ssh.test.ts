import { PutObjectCommand } from '@aws-sdk/client-s3';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as stacks from '../provisioned/rollout/apply-stack.js';
import { withBorrowedSsh } from '../provisioned/rollout/open-ssh.js';
import { readCurrentStackState } from '../provisioned/session/cluster-session.js';
import { chooseSpec } from '../provisioned/stack/choose-spec.js';
import { BackupAccount } from '../testing/backup-account.js';
import { stateKey, terraformState } from '../testing/recorded-session.js';
import { description } from '../testing/test-session.js';
import { runCommand, admitStep } from '../testing/run-commands.js';
import { backupCommand } from '../commands/backup/index.js';

const [operator, runner] = ['198.51.100.9/32', '10.7.0.1/32'];
const confirm = () => Promise.resolve(true);

/** A cluster whose SSH is open to an operator. `applied` lists each block that Terraform opens it to. */
async function createCluster() {
  const account = new BackupAccount();
  const applied: string[] = [];
  const openTo = async (operatorCidr: string) => {
    const stack = structuredClone(description);
    Object.assign(stack.choices ?? {}, { operatorCidr, operatorFrom: 'seen' });
    await account.session.clients.s3.send(
      new PutObjectCommand({ Bucket: '', Key: stateKey, Body: terraformState(stack) }),
    );
    return stack;
  };
  await openTo(operator);
  const spy = vi.spyOn(stacks, 'applyStack').mockImplementation(async (session, request) => {
    const { spec } = await chooseSpec(
      session,
      (await readCurrentStackState(session))?.description ?? null,
      request,
    );
    expect(spec.choices?.operatorFrom).toBe('seen');
    applied.push(spec.operatorCidr);
    return { description: await openTo(spec.operatorCidr) } as stacks.AppliedStack;
  });
  onTestFinished(() => spy.mockRestore());
  return { account, applied, openTo };
}

test.each([
  [false, [runner, operator]],
  [true, [runner]],
])('a backup from another address, with keepSsh %j, opens SSH to %j', async (keepSsh, blocks) => {
  const { account, applied } = await createCluster();
  await runCommand(backupCommand, account.session, { keepSsh }, confirm);
  expect(applied).toEqual(blocks);
});

test('a failed backup returns SSH too', async () => {
  const { account, applied } = await createCluster();
  account.snapshotState = 'error';
  await expect(runCommand(backupCommand, account.session, {}, confirm)).rejects.toThrow('failed');
  expect(applied).toEqual([runner, operator]);
});

test('SSH is not taken from a command that has opened it meanwhile', async () => {
  const { account, applied, openTo } = await createCluster();
  await withBorrowedSsh(admitStep(account.session), async (open) => {
    await open();
    await openTo('203.0.113.7/32');
  });
  expect(applied).toEqual([runner]);
});
