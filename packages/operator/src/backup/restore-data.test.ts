import { CreateVolumeCommand, DescribeVolumeStatusCommand, EC2ServiceException } from '@aws-sdk/client-ec2';
import type { OfflineLoader } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { SshPools } from '../provisioned/engine/open-cluster.js';
import { named } from '../testing/aws-clients.js';
import { createOnlineLoader } from '../testing/online-loader.js';
import { BackupAccount } from '../testing/backup-account.js';
import { describeDowntime } from './downtime-estimate.js';
import { abandonRestore, restore } from '../testing/backup-commands.js';
import { backupsOf, findBackup } from './stored-backups.js';
import { runCommand } from '../testing/run-commands.js';
import { backupCommand } from '../commands/backup/index.js';

const confirm = () => Promise.resolve(true);
const newest = { id: undefined, from: undefined, confirm };
const loader = { kind: 'offline', directory: 'kv', selectData: () => 'kv', script: () => '#load' } as const;
const scripts = { copy: 'copier=', read: '-exec cat', discard: 'systemctl start moult-data' };

/** An account with a backup. Its steps include the creation of volumes, their progress, and the scripts above. */
async function createAccount(
  options: { progress?: number[] | 'denied'; copied?: string; refusesRate?: true } = {},
) {
  const { progress = [], copied = 'staged', refusesRate = false } = options;
  const account = new BackupAccount({ loader });
  const { session, steps } = account;
  await runCommand(backupCommand, session, {}, confirm);
  steps.length = 0;
  const send = session.clients.ec2.send.bind(session.clients.ec2);
  session.clients.ec2.send = async (command: object): Promise<unknown> => {
    if (command instanceof CreateVolumeCommand) {
      const rate = command.input.VolumeInitializationRate;
      if (refusesRate && rate !== undefined)
        throw new EC2ServiceException({
          name: 'VolumeLimitExceeded',
          $fault: 'client',
          $metadata: { httpStatusCode: 400 },
        });
      steps.push(`create@${String(rate ?? 'default')}`);
    }
    if (!(command instanceof DescribeVolumeStatusCommand)) return send(command as never);
    if (progress === 'denied') throw named('UnauthorizedOperation', 'denied');
    const Progress = progress.shift() ?? 100;
    steps.push(`${String(Progress)}%`);
    const InitializationType = refusesRate ? 'default' : 'provisioned-rate';
    return { VolumeStatuses: [{ InitializationStatusDetails: { Progress, InitializationType } }] };
  };
  const pool = new SshPools().to({} as never);
  const open = pool.open.bind(pool);
  vi.spyOn(pool, 'open').mockImplementation(async (instance, ms) => {
    const ssh = await open(instance, ms);
    const exec = ssh.exec.bind(ssh);
    ssh.exec = async (command, how) => {
      const [step] = Object.entries(scripts).find(([, text]) => command.includes(text)) ?? [];
      if (step === undefined) return exec(command, how);
      steps.push(`${step} ${instance}`);
      if (account.onStep(`${step} ${instance}`) === false) throw new Error('connection lost');
      return { ...(await exec('true', how)), stdout: copied };
    };
    return ssh;
  });
  return account;
}

const thrice = (...steps: string[]) => steps.flatMap((step) => [step, step, step]).sort();

/** The sorted steps before the first member stops, without their instances. */
function listPreparation({ steps }: BackupAccount): readonly string[] {
  const names = steps.map((step) => step.replace(/ .*/, ''));
  return names.slice(0, names.indexOf('stop')).sort();
}

test.each<[string, Parameters<typeof createAccount>[0], string[]]>([
  ['at a provisioned rate', { progress: [40, 40, 40] }, ['create@300', '40%', '100%']],
  ['by the copy if their status is denied', { progress: 'denied' }, ['create@300']],
  [
    'by reading if there is no room either',
    { progress: 'denied', copied: 'no room' },
    ['create@300', 'read'],
  ],
  [
    'by reading if EC2 refuses the rate',
    { refusesRate: true, progress: [1, 1, 1], copied: 'no room' },
    ['create@default', '1%', 'read'],
  ],
])(
  'before any member stops, the temporary volumes are loaded %s',
  { timeout: 20_000 },
  async (_, options, expected) => {
    const account = await createAccount(options);
    await restore(account.session, newest);
    expect(listPreparation(account)).toEqual(thrice('verify', 'copy', ...expected));
  },
);

const listDiscards = ({ steps }: BackupAccount) => steps.filter((step) => step.startsWith('discard')).sort();
const everywhere = ['discard i-1', 'discard i-2', 'discard i-3'];

test('a failed preparation removes the copies from every node', async () => {
  const account = await createAccount();
  account.onStep = (step) => step !== 'copy i-2';
  await expect(restore(account.session, newest)).rejects.toThrow('No data was replaced.');
  expect([listDiscards(account), account.volumes.size]).toEqual([everywhere, 3]);
});

test('an abandoned restore removes the copies, and names a node where it cannot', async () => {
  const account = await createAccount();
  account.onStep = (step) => step !== 'load i-2' && step !== 'discard i-2';
  await expect(restore(account.session, newest)).rejects.toMatchObject({ reasons: ['restore-unfinished'] });
  const said: string[] = [];
  await abandonRestore({ ...account.session, say: (line) => void said.push(line) });
  expect(listDiscards(account)).toEqual(everywhere);
  expect(said.filter((line) => line.startsWith('warning'))).toEqual([expect.stringContaining('consul-2')]);
});

test("the downtime is estimated before the prompt, from the snapshot's written blocks", async () => {
  const { session, snapshots } = await createAccount();
  for (const snapshot of snapshots.values())
    Object.assign(snapshot, { FullSnapshotSizeInBytes: 3 * 2 ** 30 });
  const said: string[] = [];
  await expect(
    restore(
      { ...session, say: (line) => void said.push(line) },
      { ...newest, confirm: () => Promise.resolve(false) },
    ),
  ).rejects.toMatchObject({ kind: 'declined' });
  expect(said.join(' ')).toMatch(/Estimated downtime: 2 min.*3\.0 GiB/);
});

test.each<[string, Partial<Parameters<typeof describeDowntime>[0]>, string[]]>([
  ['a copy for each member', {}, ['2 min', '97 min', '70 min']],
  [
    'members that clone the leader',
    { loader: { ...loader, clonesLeader: true } },
    ['2.3 h', '97 min', '3.5 h'],
  ],
  ["the instance's bandwidth, twice for a copy", { instanceMiBps: 20 }, ['2 min', '14.7 h', '14.3 h']],
  [
    'no gain from an instance that is faster than its volumes',
    { instanceMiBps: 1_000 },
    ['2 min', '97 min', '70 min'],
  ],
  ['a new cluster', { isNew: true }, ['104 min']],
  ['an upload to each member', { kind: 'snapshot', sizeMiB: 8192 }, ['6 min', '82 min', '88 min']],
  ['an online load', { kind: 'snapshot', sizeMiB: 2048, loader: createOnlineLoader() }, ['10 min']],
])('the estimate includes %s', (_, size, durations) => {
  const lines = describeDowntime({
    kind: 'volume',
    loader,
    sizeMiB: 500 * 1024,
    nodes: 3,
    isNew: false,
    ...size,
  });
  expect(lines.join(' ').match(/[\d.]+ (min|h)\b/g)).toEqual(durations);
});

test('the loader learns whether the backup is from another environment', async () => {
  const script = vi.fn<OfflineLoader['script']>(() => '#load');
  const { session } = new BackupAccount({ loader: { kind: 'offline', directory: 'kv', script } });
  await runCommand(backupCommand, session, {}, confirm);
  const manifest = await findBackup(session, { environment: 'prod', id: undefined });
  const content = await backupsOf(session).read(manifest);
  await backupsOf(session, 'live').write({ ...manifest, environment: 'live' }, content);
  for (const from of ['live', undefined]) {
    const isCopy = from !== undefined;
    script.mockClear();
    await restore(session, { ...newest, from });
    expect(script.mock.calls.map(([input]) => input.isCopy)).toEqual([isCopy, isCopy, isCopy]);
  }
});

test("the members of the backup's source are removed before any member starts", async () => {
  const account = new BackupAccount();
  const removeForeignMembers = () => Promise.resolve(account.steps.push('remove foreign members'));
  Object.assign(account.session.release.service.backup ?? {}, {
    memberStore: { startScript: '#verify', removeForeignMembers },
  });
  await runCommand(backupCommand, account.session, {}, confirm);
  await restore(account.session, newest);
  expect(account.steps.slice(-8, -3)).toEqual([
    'verify i-1',
    'verify i-2',
    'verify i-3',
    'remove foreign members',
    'start i-1',
  ]);
});
