import { SshGuests } from '@moult/aws';
import { S3RestoreJournal } from '@moult/aws/internal';
import { CommandFailed, type KeptState } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { readRestoreBlocker } from '../state/restore-record.js';
import { recordsLocation, recordsOf } from '../provisioned/session/cluster-session.js';
import { FailingAccount } from '../testing/failing-account.js';
import { createOnlineLoader } from '../testing/online-loader.js';
import { newest, nodes, takeBackup } from '../testing/recovery-setup.js';
import { abandonRestore, restore } from '../testing/backup-commands.js';

const shown = Uint8Array.of(7);
const each = (step: string) => ['i-1', 'i-2', 'i-3'].map((instance) => `${step} ${instance}`);

/** A cluster with a backup, whose service loads backups while it runs. `kept` are the results of its reads, of which the last repeats. */
async function createCluster(lost: readonly string[], ...kept: readonly Partial<KeptState>[]) {
  const account = new FailingAccount();
  const { steps } = account;
  const note = (step: string) => Promise.resolve(void steps.push(step));
  const results = [...kept];
  const loader = {
    ...createOnlineLoader((_, data) => note(`upload with ${String(data)}`)),
    readKept: () => {
      const result = results.length > 1 ? results.shift() : results[0];
      return Promise.resolve({ data: null, warning: null, record: () => note('record'), ...result });
    },
    noteKept: () => note('note'),
  };
  const releaseLocks = () => note('locks').then(() => ['a lock is released']);
  const save = () => Promise.resolve(Uint8Array.of(1));
  Object.assign(account.session.release.service.backup ?? {}, {
    method: 'snapshot',
    save,
    loader,
    releaseLocks,
  });
  await takeBackup(account);
  expect(steps.splice(0)).toEqual(['note']);
  for (const node of lost) account.loseData(node);
  const said: string[] = [];
  return {
    account,
    loader,
    said,
    session: { ...account.session, say: (line: string) => void said.push(line) },
  };
}

test('healthy members load the backup without being emptied, and their locks are released first', async () => {
  const { account, session, said } = await createCluster([], { data: shown });
  await restore(session, newest);
  expect(account.steps.filter((step) => step !== 'snapshot')).toEqual([
    ...each('stop'),
    ...each('start'),
    'upload with null',
    'locks',
    'logins',
  ]);
  expect(said).toContain('a lock is released');
});

test.each([1, 3])(
  'with %i damaged members, all are emptied after their snapshots, and form a cluster with the kept state',
  async (count) => {
    const { account, session } = await createCluster(nodes.slice(0, count), { data: shown });
    using starts = vi.spyOn(SshGuests.prototype, 'startService');
    using sent = vi.spyOn(session.clients.ec2Reads, 'send');
    await restore(session, newest);
    const order = ['stop i-3', 'snapshot', 'record', 'load i-1', 'start i-1', 'upload with 7'].map((step) =>
      account.steps.indexOf(step),
    );
    expect(order).toEqual(order.filter((at) => at >= 0).toSorted((one, other) => one - other));
    expect(account.steps.filter((step) => step.startsWith('load'))).toHaveLength(3);
    expect(starts.mock.calls.map(([{ mode }]) => mode)).toEqual(['form', 'form', 'form']);
    expect(sent.mock.calls.map(([{ input }]) => input)).toContainEqual({
      Resources: ['i-1', 'i-2', 'i-3'],
      Tags: [{ Key: 'moult:initialise' }],
    });
  },
);

test('the loss of the kept state is announced before the confirmation', async () => {
  const { account, session, said } = await createCluster(nodes, { warning: 'Restart all agents.' });
  const confirm = () => Promise.resolve(said.includes('Restart all agents.') && account.steps.length === 0);
  await restore(session, { ...newest, confirm });
  expect(account.steps).toContain('upload with null');
});

test('no member is stopped if the state is lost only after the confirmation', async () => {
  const { account, session } = await createCluster(
    ['consul-1'],
    { data: shown },
    { warning: 'Restart all agents.' },
  );
  await expect(restore(session, newest)).rejects.toThrow(
    /changed since the confirmation[^]*Restart all agents/,
  );
  expect(account.steps).toEqual([]);
});

test.each([
  ['emptied', ['consul-1'], 6],
  ['not emptied, although they are stopped', [], 0],
])('when a restore resumes, members are %s as in its first attempt', async (_, lost, resets) => {
  const { account, session } = await createCluster(lost);
  await restore(session, newest);
  const journal = new S3RestoreJournal(session.clients.s3, recordsLocation(session));
  const started = (await journal.read()).entries.filter(({ stage }) => stage === 'start');
  for (const entry of started) await journal.record(entry);
  if (resets === 0) for (const machine of account.machines) machine.isServing = false;
  await restore(session, newest);
  expect(account.steps.filter((step) => step.startsWith('load'))).toHaveLength(resets);
});

test('emptied members that have not loaded the backup block other changes, also after the restore is abandoned', async () => {
  const { session, loader } = await createCluster(['consul-1']);
  loader.load = () => Promise.reject(CommandFailed.of('restore-unfinished', 3, 'The load has failed.'));
  await expect(restore(session, newest)).rejects.toThrow('The load has failed.');
  await abandonRestore(session);
  expect(await readRestoreBlocker(recordsOf(session))).toMatchObject({ stage: 'abandoned', mixed: true });
});

test("a volume snapshot's warning is printed before the confirmation", async () => {
  const account = new FailingAccount();
  Object.assign(account.session.release.service.backup ?? {}, { warning: 'It brings its own CA.' });
  await takeBackup(account);
  const said: string[] = [];
  const confirm = () => Promise.resolve(said.includes('It brings its own CA.'));
  await restore({ ...account.session, say: (line) => void said.push(line) }, { ...newest, confirm });
});
