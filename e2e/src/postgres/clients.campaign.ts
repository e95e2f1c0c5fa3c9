import { cp, readdir, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { quoted, removeResource } from '@moult/aws/internal';
import { ClientMachine, findPostgresPrimary, imageStore, Laboratory } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { slowly } from '../own-cluster/archiving-cluster.js';
import { loadService } from '../own-cluster/load-service.js';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';

// The tests in this file share one cluster, and run in order.
vi.setConfig({ testTimeout: 900_000 });

const root = resolve(import.meta.dirname, '../../..');
const programs = join(import.meta.dirname, 'clients');
const proxy = 'db.example.test';
const home = '/srv/shop';

/** The command of each client, which prints the number of each acknowledged row. */
const clients = {
  psql: 'sh write.sh psql uri',
  jdbc: 'java -XX:TieredStopAtLevel=1 -cp /usr/share/java/postgresql.jar Write.java',
  'node-postgres': 'node write.mjs node-postgres proxy-uri',
  pgbouncer: 'sh write.sh pgbouncer pooled-uri',
};

let team: TeamFolder;
let lab: Laboratory;
let machine: ClientMachine;
const cleanUp = new AsyncDisposableStack();

beforeAll(async () => {
  team = cleanUp.use(await TeamFolder.withCheckout());
  lab = cleanUp.use(await Laboratory.open(await loadService('postgres'), 3, [], { imageStore }));
  await cp(join(programs, 'install.sh'), join(team.path, 'install.sh'));
  // The application's instance is launched from the cluster's image.
  await defineSmallCluster(team, lab, { name: 'postgres', image: { scripts: ['install.sh'] } });
  await team.edit('"volume":', `monitoring: { ports: [{ port: 8008, from: ['10.0.0.0/8'] }] }, "volume":`);
  await team.moult('apply dev --yes');
  machine = cleanUp.use(await ClientMachine.launch(lab, 'shop', 'clients'));
});
afterAll(() => cleanUp.disposeAsync());

const run = (command: string) => machine.root(`set -e; mkdir -p ${home}; cd ${home}; ${command}`);
const upload = (path: string, text: string) => run(`printf %s ${quoted(text)} >${path}`);
const readIssued = (name: string) => readFile(join(team.path, 'shop', name), 'utf8');

async function uploadFolder(folder: string): Promise<void> {
  for (const name of await readdir(folder)) await upload(name, await readFile(join(folder, name), 'utf8'));
}

async function startHaproxy(): Promise<void> {
  const addresses = (await lab.describe()).nodes.map(({ serviceAddress }) => serviceAddress);
  const example = await readFile(join(root, 'infra/examples/postgres/haproxy.cfg'), 'utf8');
  await upload(
    '/etc/haproxy/haproxy.cfg',
    example.replaceAll(/10\.0\.(\d)\.16/g, (_, index: string) => addresses[Number(index)] ?? ''),
  );
  await run('cp ca.pem /etc/haproxy; systemctl start haproxy');
  await run(`echo 127.0.0.1 ${proxy} other.example.test >>/etc/hosts`);
}

/** Configures PgBouncer as the guide does. */
async function startPgbouncer(): Promise<void> {
  const guide = await readFile(join(root, 'docs/guides/find-the-primary.md'), 'utf8');
  const [, settings = ''] = /^```ini\n(.+?)^```/ms.exec(guide) ?? [];
  const { username, password } = new URL(await readIssued('proxy-uri'));
  const own = settings.replace('db.example.com', proxy).replaceAll('billing', 'shop');
  const wrong = '[databases]\nwrong = host=other.example.test dbname=shop';
  await upload('/etc/pgbouncer/pgbouncer.ini', own.replace('[databases]', wrong));
  await upload('/etc/pgbouncer/userlist.txt', `"${username}" "${password}"\n`);
  await upload('pooled-uri', `postgresql://${username}:${password}@127.0.0.1:6432/shop`);
  await run('cp ca.pem /etc/pgbouncer; systemctl start pgbouncer');
}

async function readAcknowledged(client: string): Promise<readonly string[]> {
  return (await run(`cat ${client}.out`)).split('\n').filter((line) => line !== '');
}

/** Waits until every client has written more rows, and expects the primary to have all that were acknowledged. */
async function expectWrites(): Promise<void> {
  for (const client of Object.keys(clients)) {
    const { length } = await readAcknowledged(client);
    const describe = async () =>
      (await readAcknowledged(client)).length > length + 5 ? 'writes' : run(`tail -v -n 5 ${client}.err`);
    await expect.poll(describe, slowly).toBe('writes');
    const acknowledged = await readAcknowledged(client);
    const stored = await run(
      `psql -XAtw "$(cat uri)" -c "select number from writes where client = '${client}'"`,
    );
    expect(stored.split('\n')).toEqual(expect.arrayContaining([...acknowledged]));
  }
}

test('a new name replaces each node and keeps the CA, and an unchanged definition changes nothing', async () => {
  const readAuthority = async () => (await lab.secrets().read(['client-ca'])).get('client-ca');
  const [authority, before] = [await readAuthority(), await lab.instances()];
  await team.edit('"network":{', `"network":{ certificateNames: ['DB.example.test.'],`);
  await team.moult('apply dev --yes');
  const after = await lab.instances();
  expect(after.filter((id) => !before.includes(id))).toHaveLength(3);
  const changes = lab.changes();
  expect(await team.moult('apply dev --yes')).toContain('nothing to do');
  expect(lab.changes()).toEqual(changes);
  await team.moult('access dev issue shop --out shop');
  expect(await readIssued('ca.pem')).toBe(authority);
});

test('every client writes with verified TLS, and a wrong name is rejected', async () => {
  await uploadFolder(join(team.path, 'shop'));
  await uploadFolder(programs);
  await run('ln -s /usr/share/nodejs node_modules');
  await run('psql -Xqw "$(cat uri)" -c "create table writes (client text, number int)"');
  await startHaproxy();
  await startPgbouncer();
  for (const [client, command] of Object.entries(clients))
    await run(
      `: >${client}.out; systemd-run -q --same-dir sh -c 'exec ${command} >${client}.out 2>${client}.err'`,
    );
  await expectWrites();
  await run(`sed s/${proxy}/other.example.test/ proxy-uri >wrong-uri`);
  expect(await run('psql -Xw "$(cat wrong-uri)" -c "select" 2>&1 || :')).toContain(
    'does not match host name',
  );
  expect(await run('timeout 5 node write.mjs wrong wrong-uri 2>&1 || :')).toMatch(
    /^Hostname.IP does not match/,
  );
  await run(
    `mkdir wrong; cp ca.pem Write.java wrong; sed -E 's#//[^/]+/#//other.example.test/#' jdbc-url >wrong/jdbc-url`,
  );
  expect(await run(`cd wrong; timeout 15 ${clients.jdbc} 2>&1 || :`)).toContain('could not be verified');
  await run(`timeout 5 psql -Xw "$(sed 's#/shop$#/wrong#' pooled-uri)" -c select || :`);
  expect(await run('journalctl -u pgbouncer -o cat')).toContain('not present in server certificate');
});

test('every client keeps writing through a switchover', async () => {
  const before = await findPostgresPrimary(lab);
  await team.moult('switchover dev --yes');
  expect(await findPostgresPrimary(lab)).not.toBe(before);
  await expectWrites();
});

test("every client writes again after the primary's instance is terminated", async () => {
  const id = await lab.instanceOf(await findPostgresPrimary(lab));
  await removeResource(lab.clients.ec2, { kind: 'instance', id });
  await expectWrites();
});
