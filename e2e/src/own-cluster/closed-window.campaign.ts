import { setTimeout as sleep } from 'node:timers/promises';
import { GetParameterCommand } from '@aws-sdk/client-ssm';
import {
  askPostgres,
  ClientMachine,
  expectReason,
  imageStore,
  Laboratory,
  findPostgresPrimary,
} from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadService } from './load-service.js';
import { defineSmallCluster } from './small-cluster.js';
import { builtMoult, TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file share one cluster, and run in order.
const timeout = 1_800_000;
// Patroni acts once in 5 s, and a switchover takes several such cycles.
const slowly = { timeout: 120_000, interval: 2_000 };
const nodes = ['postgres-1', 'postgres-2', 'postgres-3', 'postgres-4', 'postgres-5'];
const staying = nodes.slice(0, 3);
const patronictl = 'runuser -u postgres -- patronictl -c /run/postgres/patroni.json';

const clock = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16);
const closedWindow = JSON.stringify({ start: clock(6), end: clock(10) });
const openWindow = JSON.stringify({ start: clock(-1), end: clock(4) });

let team: TeamFolder;
let lab: Laboratory;
const cleanUp: (() => PromiseLike<void>)[] = [];

beforeAll(async () => {
  const service = await loadService('postgres');
  team = await TeamFolder.withCheckout();
  cleanUp.push(() => team[Symbol.asyncDispose]());
  lab = await Laboratory.open(service, 3, [], { imageStore });
  cleanUp.push(() => lab[Symbol.asyncDispose]());
  await defineSmallCluster(team, lab, 'postgres');
  await team.edit('"volume":', '"nodes":5,"volume":');
  const checks = `"checks":{"maintenance":{"timeZone":"UTC","windows":[${closedWindow}]}}`;
  await team.edit('"dev":{', `"dev":{${checks},`);
  await moult('apply dev --yes');
}, timeout);
afterAll(async () => {
  for (const step of cleanUp.toReversed()) await step();
}, timeout);

const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);

async function moult(line: string, code = 0) {
  log(`moult ${line}`);
  const said = await team.moult(line, code);
  log(said);
  return said;
}

/** Runs a command with `--json`, and parses its standard output. */
async function readJson(line: string): Promise<unknown> {
  const script = '"$0" "$@" --json >result.json';
  const { code, said } = await team.run('sh', '-c', script, process.execPath, builtMoult, ...line.split(' '));
  expect(code, said).toBe(0);
  return JSON.parse((await team.run('cat', 'result.json')).said);
}

const queryEach = (members: readonly string[], sql: string) =>
  Promise.all(members.map((node) => askPostgres(lab, node, sql)));

async function readParameter(name: string) {
  const Name = `/moult/dev/postgres-outputs/${name}`;
  return (await lab.clients.ssm.send(new GetParameterCommand({ Name }))).Parameter?.Value ?? '';
}

/** Expects that the connection string in SSM has exactly these addresses, and that `outputs` prints the same. */
async function expectPublished(addresses: readonly string[]) {
  const published = await readParameter('connection-string');
  expect.soft(published.match(/[\d.]+(?=:5432)/g)).toEqual(addresses);
  expect.soft(await moult('outputs dev')).toContain(published);
}

/** Patroni switches over only to a synchronous standby, so every standby is synchronous until the candidate has been promoted. */
async function switchOver(candidate: string) {
  const setSynchronous = async (primary: string, count: number) => {
    await lab.root(primary, `${patronictl} edit-config --force -s synchronous_node_count=${String(count)}`);
    const script = `${patronictl} list -f json | jq 'map(select(.Role == "Sync Standby" and .State == "streaming")) | length'`;
    await expect.poll(async () => Number(await lab.root(primary, script)), slowly).toBe(count);
  };
  const old = await findPostgresPrimary(lab);
  if (old === candidate) return;
  await setSynchronous(old, 4);
  log(await lab.root(old, `${patronictl} switchover --force --candidate ${candidate}`));
  await expect.poll(() => findPostgresPrimary(lab), slowly).toBe(candidate);
  const standbys = "select count(*) from pg_stat_replication where state = 'streaming'";
  await expect.poll(() => askPostgres(lab, candidate, standbys), slowly).toBe('4');
  await setSynchronous(candidate, 2);
}

/** An application that knows the cluster only from its SSM parameters, and rereads the connection string for every write. */
class Client {
  readonly acknowledged: number[] = [];
  readonly #machine: ClientMachine;
  #attempts = 0;

  constructor(machine: ClientMachine) {
    this.#machine = machine;
  }

  async prepare(): Promise<void> {
    const sql = `create role shop login password 'shop';
      create table orders (id int primary key);
      grant insert on orders to shop;`;
    await askPostgres(lab, await findPostgresPrimary(lab), sql);
    await this.#machine.root(`cat >/root/ca.pem <<'PEM'\n${await readParameter('authority')}\nPEM`);
  }

  /** Commits a row, and returns the address of the member that has accepted it. */
  async write(): Promise<string> {
    const id = (this.#attempts += 1);
    const sql = `insert into orders values (${String(id)}) returning host(inet_server_addr())`;
    const psql = `PGUSER=shop PGPASSWORD=shop PGDATABASE=postgres psql -XAtq -c '${sql}'`;
    const address = await this.#machine.root(
      `cd /root; ${psql} '${await readParameter('connection-string')}'`,
    );
    this.acknowledged.push(id);
    return address;
  }

  /** Writes once a second during the work, and returns the longest time without an acknowledged write (ms). */
  async writeDuring(work: () => Promise<unknown>): Promise<number> {
    const [stopping, times] = [new AbortController(), [Date.now()]];
    const running = (async () => {
      while (!stopping.signal.aborted) {
        await this.write().then(
          () => times.push(Date.now()),
          (error: unknown) => log(`a write was not acknowledged: ${String(error)}`),
        );
        await sleep(1_000);
      }
    })();
    await work().finally(() => {
      stopping.abort();
      return running;
    });
    const gapMs = Math.max(...times.map((time, at) => (times[at + 1] ?? Date.now()) - time));
    log(`${String(times.length - 1)} writes were acknowledged, at most ${String(gapMs)} ms apart`);
    expect(times.length).toBeGreaterThan(10);
    return gapMs;
  }
}

test('no member restarts for max_connections until the window is open', { timeout }, async () => {
  const readStarts = () => queryEach(nodes, 'select pg_postmaster_start_time()');
  const readLimits = () => queryEach(nodes, 'show max_connections');
  const starts = await readStarts();
  await team.edit('"volume":', '"clusterSettings":{"max_connections":250},"volume":');
  expectReason({ said: await moult('apply dev --yes', 3) }, 'paused-by-check');
  expect.soft(await readJson('status dev')).toMatchObject({ unfinished: [{ kind: 'settings' }] });
  expect.soft(await readStarts()).toEqual(starts);
  expect.soft(await readLimits()).toEqual(nodes.map(() => '200'));

  await team.edit(closedWindow, openWindow);
  await moult('resume dev --because open');
  await team.edit(openWindow, closedWindow);
  expect.soft((await readStarts()).filter((time) => starts.includes(time))).toEqual([]);
  expect.soft(await readLimits()).toEqual(nodes.map(() => '250'));
  expect.soft(await readJson('status dev')).toMatchObject({ unfinished: [] });

  const lines = (await moult('journal dev')).matchAll(/^ +- +\S+ +(\S+) +(\S+) settings /gm);
  const events = [...lines].map(([, kind = '', subject = '']) => `${kind} ${subject}`);
  expect.soft(events.slice(0, 3)).toEqual(['begun cluster', 'paused cluster', 'resumed cluster']);
  expect.soft(events.at(-1)).toBe('finished cluster');
  // The window is checked again if a member is unhealthy just before the restart.
  for (const node of nodes) {
    const kinds = events.filter((event) => event.endsWith(node)).map((event) => event.split(' ')[0]);
    expect.soft(kinds.join(' '), node).toMatch(/^(checked )+step verified$/);
  }
});

test('the published connection string reaches a leaving primary during a shrink', { timeout }, async () => {
  const addresses = (await lab.describe()).nodes.map(({ serviceAddress }) => serviceAddress);
  await using machine = await ClientMachine.launch(lab, 'shop', 'clients');
  const client = new Client(machine);
  await client.prepare();
  await switchOver('postgres-4');
  expect(await client.write()).toBe(addresses[3]);

  await team.edit('"nodes":5', '"nodes":3');
  const said = await moult('apply dev --yes', 3);
  expectReason({ said }, 'paused-by-check');
  expect.soft(said).toContain('(postgres-4, now the primary)');
  await expectPublished(addresses);
  expect(await client.write()).toBe(addresses[3]);
  await switchOver('postgres-5');
  expect(await client.write()).toBe(addresses[4]);

  await team.edit(closedWindow, openWindow);
  const gapMs = await client.writeDuring(() => moult('resume dev --because open'));
  // A switchover and a client's timeout fit into this. A wait for a new connection string does not.
  expect.soft(gapMs).toBeLessThan(30_000);
  await expectPublished(addresses.slice(0, 3));
  expect(addresses.slice(0, 3)).toContain(await client.write());
  const missing = `select count(*) from unnest(array[${client.acknowledged.join()}]) id where id not in (table orders)`;
  await expect.poll(() => queryEach(staying, missing)).toEqual(['0', '0', '0']);
  expect(await lab.instances()).toHaveLength(3);
  await moult('plan dev');
});
