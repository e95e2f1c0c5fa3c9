import { imageStore, Laboratory } from '@moult/laboratory';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { AdvisedCluster, findNext } from './advised-cluster.js';
import { outliveChangedLogin, outliveDeletedCertificate, outliveDeletedSecrets } from './changed-login.js';
import { loadService } from './load-service.js';
import { listPrintedCommands } from './printed-commands/scenarios.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';
import { data, troubles } from './troubles.js';

// The timeout of each test (ms). The tests of a service share one cluster, and run in order.
const timeout = 1_800_000;

/** Runs a script on a node while its service is stopped. */
async function restartWith({ lab, service: { name } }: AdvisedCluster, node: string, script: string) {
  await lab.root(node, `systemctl stop --no-block ${name}`);
  const readState = () => lab.root(node, `systemctl show -p ActiveState --value ${name}`);
  await expect.poll(readState, { timeout: 120_000, interval: 1_000 }).toMatch(/^(inactive|failed)$/);
  await lab.root(node, `set -e\n${script}\nsystemctl reset-failed\nsystemctl start --no-block ${name}`);
}

/** Overwrites each file with random bytes. */
function overwrite(files: string): string {
  return `for file in ${data}/${files}; do shred -n 1 --exact "$file"; done`;
}

/** Also fills the blocks that are reserved for root. */
const fill = `fallocate -l "$(df --output=avail -B1 ${data} | tail -n 1 | tr -d ' ')" "$(mktemp -p ${data})" || :
cat /dev/zero >"$(mktemp -p ${data})" || :`;

/** Makes the edit that the advice names. */
async function raiseSize({ team }: AdvisedCluster, said: string) {
  const sizeGiB = /raise "volume.sizeGiB", for example to (\d+)/.exec(said)?.[1];
  expect(sizeGiB, said).toBeDefined();
  await team.run('sed', '-Ei', `s/"sizeGiB":[0-9]+/"sizeGiB":${sizeGiB ?? ''}/`, 'moult.config.ts');
}

async function outgrowFullDisk(cluster: AdvisedCluster, staysBlocked = false) {
  const [, node = ''] = await cluster.listNodes();
  await restartWith(cluster, node, fill);
  if (staysBlocked) await cluster.awaitCause([node], 'disk-full', /is full/);
  // A member that has preallocated its files may still be healthy, and one that crashes frees them.
  const { said, next } = await cluster.awaitText(
    new RegExp(`The data volume of ${node} is full|^${node} is unhealthy: its data volume is full`, 'm'),
  );
  await raiseSize(cluster, said);
  const applied = await cluster.follow(next, 'apply', staysBlocked ? 4 : 0);
  if (staysBlocked) await cluster.follow(findNext(applied), 'ssh');
}

async function outliveBadSetting(cluster: AdvisedCluster, setting: { file: string; filter: string }) {
  const { name } = cluster.service;
  const [, node = ''] = await cluster.listNodes();
  const [folder, from] = [`/etc/systemd/system/${name}.service.d`, cluster.printed.length];
  const script = `cat >/root/spoil <<'END'
for file in ${setting.file}; do text=$(jq '${setting.filter}' "$file") && printf '%s\\n' "$text" >"$file"; done
END
mkdir -p ${folder}
printf '[Service]\\nExecStartPre=+/bin/sh /root/spoil\\n' >${folder}/zz-spoil.conf
systemctl daemon-reload`;
  await restartWith(cluster, node, script);
  const { next } = await cluster.awaitCause([node], 'bad-setting', /rejects its settings: ".+"/);
  await cluster.follow(next, 'replace');
  expect(cluster.printed.slice(from).join('\n')).not.toContain('--rebuild');
}

/** The faults that halt a run. The flow is the same for every service, so each runs on one. */
const haltedRuns: Record<string, (cluster: AdvisedCluster) => Promise<void>> = {
  etcd: async (cluster) => {
    const [, node = ''] = await cluster.listNodes();
    await restartWith(cluster, node, overwrite(troubles['etcd']?.damage.files ?? ''));
    const said = await cluster.paste(`replace dev ${node} --yes`, 3);
    expect(said).toMatch(/^halted at .*panic: failed to open database/m);
    expect(said).toMatch(/data is damaged.*invalid database[^]*--rebuild/);
    expect((await cluster.readStatus()).next).toBe(findNext(said));
    await cluster.follow(findNext(said), 'abort', 3);
    await cluster.follow((await cluster.awaitCause([node], 'damaged-data', /damaged/)).next, 'replace');
  },
  mongodb: async (cluster) => {
    const [, node = '', other = ''] = await cluster.listNodes();
    const inject = () => restartWith(cluster, other, fill);
    const said = await cluster.team.disturbMoult(`replace dev ${node} --yes`, /start-service +✓/, inject, 3);
    expect(said).toMatch(new RegExp(`waits: .*${other}: its data volume is full`));
    expect(said).toMatch(new RegExp(`^halted at .*${other}: its data volume is full`, 'm'));
    await raiseSize(cluster, said);
    const instances = await cluster.lab.instances();
    await cluster.follow(findNext(await cluster.follow(findNext(said), 'apply', 3)), 'resume');
    await cluster.paste('apply dev --yes');
    await cluster.paste('plan dev');
    expect(instances).toEqual(expect.arrayContaining([...(await cluster.lab.instances())]));
  },
};

describe.each(Object.entries(troubles))('%s', { timeout }, (name, trouble) => {
  const { damage, setting, own } = trouble;
  let cluster: AdvisedCluster;
  const cleanUp: AsyncDisposable[] = [];

  beforeAll(async () => {
    const service = await loadService(name);
    const team = await TeamFolder.withCheckout();
    cleanUp.push(team);
    const lab = await Laboratory.open(service, 3, [], { imageStore });
    cleanUp.push(lab);
    await defineSmallCluster(team, lab, name);
    if (name === 'mongodb') await team.edit('"rollout":{', '"rollout":{"deadlinesMs":{"prove":120000},');
    await team.moult('apply dev --yes');
    cluster = new AdvisedCluster(service, lab, team);
  }, timeout);
  afterAll(async () => {
    for (const one of cleanUp.toReversed()) await one[Symbol.asyncDispose]();
  }, timeout);

  test.each(listPrintedCommands(name))('the printed commands %s', async (_, follow) => {
    await follow(cluster);
    await cluster.expectHealthy();
  });

  test('its own trouble is named and cured', () =>
    cluster.writeDuring(async () => {
      const [leader = '', follower = ''] = await cluster.listNodes();
      const node = await own.cause({ lab: cluster.lab, team: cluster.team, leader, follower });
      await cluster.follow((await cluster.awaitCause([node], own.kind, own.message)).next, own.command);
    }));

  test('a bad setting is named, and a new machine cures it without a rebuild', () =>
    cluster.writeDuring(() => outliveBadSetting(cluster, setting)));

  test('a full disk leads to a larger volume', () =>
    cluster.writeDuring(() => outgrowFullDisk(cluster, trouble.isBlockedByFullDisk)));

  const haltRun = haltedRuns[name];
  if (haltRun !== undefined)
    test('a halted run names the cause, and leads to its cure', () =>
      cluster.writeDuring(() => haltRun(cluster)));

  test('a changed login is named and reset', () => cluster.writeDuring(() => outliveChangedLogin(cluster)));

  // No client writes meanwhile, because the test's client uses the deleted passwords too.
  if (name === 'mongodb' || name === 'cassandra')
    test('deleted passwords are replaced with new ones', () => outliveDeletedSecrets(cluster));

  if (name === 'etcd')
    test('a deleted certificate is generated again', () => outliveDeletedCertificate(cluster));

  // No client writes meanwhile, because a recovery loses the writes that have not reached the survivor.
  test('a damaged majority leads to a recovery, and never to a rebuild', async () => {
    const [, ...nodes] = await cluster.listNodes();
    const from = cluster.printed.length;
    await Promise.all(nodes.map((node) => restartWith(cluster, node, overwrite(damage.files))));
    const { next } = await cluster.awaitCause(nodes, 'damaged-data', damage.error);
    expect(cluster.printed.slice(from).join('\n')).not.toContain('--rebuild');
    await cluster.follow(next, 'restore');
    await cluster.expectHealthy();
  });
});
