import { createHash, randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { removeResource } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { imageStore, Laboratory } from '@moult/laboratory';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { createSmallCluster } from './small-cluster.js';
import { builtMoult, TeamFolder } from './team-folder.js';

// The tests share one cluster, and run in order.
const timeout = 600_000;
const polling = { timeout: 60_000 };
let team: TeamFolder;
let lab: Laboratory;
let operator: Readonly<Record<string, string>>;

/** Starts a shell command line in which `moult` is this checkout's build. */
function start(line: string, input?: Uint8Array) {
  const env = { ...operator, PATH: `${team.path}:${process.env['PATH'] ?? ''}`, SHELL: '/bin/sh' };
  const options = { cwd: team.path, env, extendEnv: false, reject: false } as const;
  const child = execa('sh', ['-c', `exec ${line}`], { ...options, ...(input && { input }) });
  let printed = '';
  child.stdout.on('data', (chunk: Buffer) => (printed += chunk.toString()));
  onTestFinished(() => void child.kill());
  return Object.assign(child, { read: () => printed });
}

const install = (name: string, script: string) =>
  writeFile(join(team.path, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
const readStatus = async (): Promise<unknown> => JSON.parse((await start('moult status dev --json')).stdout);
/** The host name in each line that reports the start or the end of etcd. */
const findHosts = (log: string, event: 'starting' | 'closed') =>
  log.split('\n').flatMap((line) => (line.includes(`"${event} etcd server"`) ? line.split(' ')[2] : []));

beforeAll(async () => {
  team = await TeamFolder.withCheckout();
  lab = await Laboratory.open(etcd, 0, [], { imageStore, strict: true });
  await install('moult', `exec '${process.execPath}' '${builtMoult}' "$@"`);
  await createSmallCluster(team, lab, 'etcd');
  operator = await team.authorize('ssh dev');
}, timeout);

afterAll(async () => {
  await lab[Symbol.asyncDispose]();
  await team[Symbol.asyncDispose]();
}, timeout);

test('ssh passes binary data both ways, and returns the exit code', { timeout }, async () => {
  const data = randomBytes(8_000_000);
  const { stdout } = await start('moult ssh dev etcd-1 cat | sha256sum', data);
  expect(stdout).toContain(createHash('sha256').update(data).digest('hex'));
  const ended = await start(`moult ssh dev etcd-2 -- 'id -un; echo oops >&2; exit 7'`);
  expect(ended).toMatchObject({ exitCode: 7, stdout: 'admin' });
  expect(ended.stderr).toContain('oops');
  const cut = await start('moult logs dev | head -n 1');
  expect(cut.stdout).toMatch(/^etcd-1 20/);
  expect(cut.stderr).not.toContain('EPIPE');
});

test('a shell has a terminal, receives Ctrl-C, and leaves the local one as it was', { timeout }, async () => {
  const shell = start(
    `script -qec 'stty rows 31 cols 97; moult ssh dev etcd-1; echo code $?; stty -a' /dev/null`,
  );
  await expect.poll(shell.read, polling).toContain('admin@');
  shell.stdin.write(`sh -c 'stty size; exec sleep 900'\r`);
  await expect.poll(shell.read, polling).toContain('31 97');
  shell.stdin.write('\u0003');
  await expect.poll(shell.read, polling).toMatch(/\^C[^]*admin@/);
  shell.stdin.write('exit 5\r');
  await expect.poll(shell.read, polling).toMatch(/code 5[^]* icanon/);
});

test('both commands work through a bastion and a stand-in for an endpoint', { timeout }, async () => {
  const address = (await lab.describe()).nodes[0]?.serviceAddress ?? '';
  await team.write(
    'hosts',
    `${address} ${await lab.root('etcd-1', 'cat /etc/ssh/ssh_host_ed25519_key.pub')}\n`,
  );
  await install('ssh', 'echo ssh >>routes; exec /usr/bin/ssh -F none -o UserKnownHostsFile=hosts "$@"');
  const relay = `process.stdin.pipe(net.connect($8, '$6')).pipe(process.stdout)`;
  await install('aws', `echo aws >>routes; exec node -e "${relay}"`);
  // The node is its own bastion.
  for (const via of [`admin@${address}`, 'eice-0123456789abcdef0']) {
    const { exitCode, stderr } = await start(`moult ssh dev etcd-1 --via ${via} exit 9`);
    expect(exitCode, stderr).toBe(9);
    expect((await start(`moult logs dev etcd-1 --via ${via}`)).stdout).toContain('starting etcd server');
  }
  expect((await start('cat routes')).stdout).toBe('ssh\nssh\naws\naws');
});

test(
  'a backup from another address ends the warning, and keeps a saved plan valid',
  { timeout },
  async () => {
    await team.edit('"volume":', '"backup":{"maxAge":"1h"},"tags":{"team":"a"},"volume":');
    expect(await readStatus()).toMatchObject({ backup: { ageSeconds: null, isOverdue: true } });
    await team.moult('plan dev --out plan.json', 2);
    const { cidr } = await lab.describe();
    const { exitCode, stderr } = await start(`env MOULT_OPERATOR_CIDR=${cidr} moult backup dev`);
    expect([exitCode, (await lab.describe()).choices?.operatorCidr], stderr).toEqual([0, cidr]);
    const status = await readStatus();
    expect(status).toMatchObject({ backup: { isOverdue: false } });
    expect(JSON.stringify(status)).toMatch(/"name":"server-etcd-1","expires":"[^"]+","daysLeft":\d{3}/);
    await team.moult('apply dev plan.json');
    expect(await team.moult('apply dev plan.json', 4)).toContain('reason: stale-plan');
  },
);

test('the log survives a replacement, and --follow moves to the new machine', { timeout }, async () => {
  const following = start('moult logs dev etcd-2 --follow');
  await expect.poll(following.read, polling).toContain('starting etcd server');
  const before = findHosts(await team.moult('logs dev etcd-2'), 'starting');
  const since = new Date().toISOString();
  await team.killMoult('replace dev etcd-2 --yes', /attach-volume .*✓/);
  const host = (await start('moult ssh dev etcd-2 hostname')).stdout;
  await team.moult('resume dev --because killed');
  const log = await team.moult('logs dev etcd-2');
  expect(findHosts(log, 'starting')).toEqual([...before, host]);
  expect(findHosts(log, 'closed').at(-1)).toBe(before.at(-1));
  expect(findHosts(await team.moult(`logs dev etcd-2 --since ${since}`), 'starting')).toEqual([host]);
  await expect.poll(() => findHosts(following.read(), 'starting'), polling).toEqual([...before, host]);
  following.kill('SIGINT');
  expect((await following).exitCode).toBe(0);
});

test(
  "a terminated machine hides no other node's log, and its own returns with the repair",
  { timeout },
  async () => {
    const before = findHosts(await team.moult('logs dev etcd-1'), 'starting');
    expect(before).not.toEqual([]);
    await removeResource(lab.clients.ec2, { kind: 'instance', id: await lab.instanceOf('etcd-1') });
    await expect.poll(() => lab.instances(), polling).toHaveLength(2);
    expect(await team.moult('logs dev', 1)).toMatch(/^etcd-3 20[^]*reason: ssh-failed/m);
    await team.moult('repair dev');
    expect(findHosts(await team.moult('logs dev etcd-1'), 'starting')).toEqual([
      ...before,
      expect.any(String),
    ]);
  },
);

test.each([
  ['the log cannot be written', 'mv moult-log kept; touch moult-log'],
  ['writing the log hangs', 'rm moult-log; mkdir moult-log; mkfifo moult-log/current'],
  ['it is full', 'rm -r moult-log; fallocate -l 2G filler || :'],
])('the volume is unmounted although %s', { timeout }, async (_, fault) => {
  const script = `systemctl start moult-data; systemctl stop moult-await etcd; (cd /var/lib/moult/data && { ${fault}; })
    timeout 10 systemctl stop moult-data; mountpoint /var/lib/moult/data || :`;
  expect(await lab.root('etcd-3', script)).toContain('is not a mountpoint');
});
