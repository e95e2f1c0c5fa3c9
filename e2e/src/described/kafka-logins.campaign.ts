import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expectReason } from '@moult/laboratory';
import { beforeAll, describe, expect, test } from 'vitest';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { DescribedCluster, locateShipped } from './described-cluster.js';
import { issueKafkaLogin, type KafkaLogin } from './kafka-access.js';
import { KafkaApplication } from './kafka-application.js';
import { startRefusingProxy } from './refusing-proxy.js';

const timeout = 1_200_000;
const works = ['write ok', 'read ok'];
const [deniedWrite, rejectedLogin] = ['write TOPIC_AUTHORIZATION_FAILED', 'connect _AUTHENTICATION'];

let team: TeamFolder;
let cluster: DescribedCluster;

/** Defines a cluster in this folder, and returns the function that removes both. */
async function defineCluster(folder: TeamFolder): Promise<() => Promise<void>> {
  const proxy = await startRefusingProxy();
  team = folder;
  const description = { name: 'kafka', path: locateShipped('kafka'), version: '4.4.0' };
  cluster = await DescribedCluster.define(team, description);
  team.variables = { ...team.variables, ...proxy.variables };
  return async () => {
    await cluster[Symbol.asyncDispose]();
    proxy.close();
    await team[Symbol.asyncDispose]();
  };
}

function start(login: KafkaLogin, topic: string, group?: string): Promise<KafkaApplication> {
  return KafkaApplication.start(cluster.lab, login, topic, group);
}

function administer(words: string): Promise<string> {
  return cluster.lab.root('kafka-1', `runuser -u kafka -- /usr/local/bin/kafka-admin ${words}`);
}

function readMechanisms(node: string): Promise<string> {
  return cluster.lab.root(node, 'grep ^sasl.enabled.mechanisms= /run/moult-service/config/server.properties');
}

/** Kafka denies a write only on a connection that has logged in. Without its credential, a login can open no new one. */
async function expectRevoked(application: KafkaApplication): Promise<void> {
  await application.awaitResults(deniedWrite);
  const later = await application.awaitResults(deniedWrite);
  expect(later.filter((result) => works.includes(result))).toEqual([]);
}

async function expectUndisturbed(application: KafkaApplication): Promise<void> {
  await application.awaitResults(...works);
  const results = await application.readResults();
  // A consumer reports a topic as unknown until its producer has created it.
  expect(new Set(results.slice(results.indexOf('read ok')))).toEqual(new Set(works));
}

// The tests of each cluster depend on each other, and run in order.
describe('a new cluster', { timeout }, () => {
  beforeAll(async () => defineCluster(await TeamFolder.withCheckout()), timeout);

  test('has no shared login', async () => {
    await cluster.build();
    await team.moult('apply dev --yes');
    expect(await readMechanisms('kafka-2')).not.toContain('PLAIN');
    expect(await administer('AclCommand --list')).not.toContain('permissionType=ALLOW');
    expect(await team.moult('connect dev -- env')).not.toContain('MOULT_PASSWORD');
    expect(await team.moult('status dev')).not.toMatch(/next:|In this cluster/);
  });

  test("limits, rotates and revokes one application's login, while another application goes on", async () => {
    await using billing = await start(await issueKafkaLogin(team, 'billing'), 'billing.invoices');
    // This is also the name of Kafka's super user.
    const first = await issueKafkaLogin(team, 'node');
    await using old = await start(first, 'node.events');
    {
      await using foreignTopic = await start(first, 'billing.invoices', 'node.reader');
      await foreignTopic.awaitResults(deniedWrite);
      expect(await foreignTopic.readResults()).not.toContain('read ok');
    }
    await old.awaitResults(...works);
    expectReason({ said: await team.moult('access dev issue m --prefix m', 4) }, 'access-refused');

    const second = await issueKafkaLogin(team, 'node');
    await using rotated = await start(second, 'node.events', 'node.rotated');
    await expectUndisturbed(old);
    await team.moult('access dev end node --earlier');
    await expectRevoked(old);
    await expectUndisturbed(rotated);

    await team.moult('access dev end node');
    await expectRevoked(rotated);
    await using reconnected = await start(second, 'node.events');
    await expect.poll(() => reconnected.readResults(), { timeout: 60_000 }).toContain(rejectedLogin);
    await expectUndisturbed(billing);
    expect((await team.moult('access dev list')).match(/begin with \w+/g)).toEqual(['begin with billing']);
    expect(await administer('ConsumerGroupCommand --describe --all-groups')).toMatch(/^billing\.invoices /m);
  });

  test('issues a login with a policy while a broker is down', async () => {
    await cluster.lab.root('kafka-2', 'systemctl stop kafka');
    await team.write('audit.txt', 'read topic billing.*\nuse group audit\n');
    const login = await issueKafkaLogin(team, 'audit', '--policy audit.txt');
    const countLeaks = `journalctl --no-pager | grep -cF ${login.password} || true`;
    expect(await cluster.lab.root('kafka-1', countLeaks)).toBe('0');
    await using audit = await start(login, 'billing.invoices', 'audit');
    await expect.poll(() => audit.readResults(), { timeout: 90_000 }).toContain('read ok');
    expect(await audit.awaitResults(deniedWrite)).not.toContain('write ok');
  });
});

/** Runs an action while the installed package has the descriptions of the last release without own logins. */
async function withReleasedDescriptions(action: () => Promise<void>): Promise<void> {
  const pattern = join(team.path, 'node_modules/@moult/moult/**/descriptions/kafka.moult.yaml');
  const [installed] = globSync(pattern);
  if (installed === undefined) throw new Error('the installed package has no description of Kafka');
  const [folder, saved] = [dirname(installed), join(team.path, 'descriptions.saved')];
  await cp(folder, saved, { recursive: true });
  const input = execFileSync('git', ['archive', '653ffbfd:packages/described-service/descriptions'], {
    cwd: join(import.meta.dirname, '../../..'),
  });
  execFileSync('tar', ['-x', '-C', folder], { input });
  await action();
  await cp(saved, folder, { recursive: true });
  await rm(saved, { recursive: true });
}

describe('a cluster whose image has only the shared login', { timeout }, () => {
  let shared: KafkaLogin;

  beforeAll(async () => defineCluster(await TeamFolder.installPacked()), timeout);

  test('keeps issuing it, and names the refresh', async () => {
    await withReleasedDescriptions(async () => {
      await cluster.build();
      await team.moult('apply dev --yes');
    });
    shared = await issueKafkaLogin(team, 'shop');
    expect(shared).toMatchObject({
      user: 'app',
      said: expect.stringMatching(/moult build .*--refresh/) as unknown,
    });
    expectReason({ said: await team.moult('access dev end shared', 4) }, 'access-refused');
    await using shop = await start(shared, 'orders');
    await shop.awaitResults(...works);
  });

  test('reports the denials that the shared login lacks', async () => {
    const remove = 'AclCommand --remove --force --deny-principal User:app';
    await administer(`${remove} --operation All --topic moult`);
    await administer(`${remove} --operation AlterConfigs --topic '*'`);
    expect(await cluster.addMissingProtections()).toEqual([
      ['missing', 'present'],
      ['missing', 'present'],
    ]);
  });

  test('has both kinds of login after the refresh, until the shared one is ended', async () => {
    await cluster.build(0, '--refresh');
    await team.moult('apply dev --yes');
    await using old = await start(shared, 'orders');
    await team.write('shop.txt', 'manage topic orders\nuse group shop\n');
    await using own = await start(await issueKafkaLogin(team, 'shop', '--policy shop.txt'), 'orders', 'shop');
    await old.awaitResults(...works);

    await team.moult('access dev end shared');
    await expectRevoked(old);
    await expectUndisturbed(own);
    expect(await readMechanisms('kafka-3')).toContain('PLAIN');
    await cluster.lab.root('kafka-3', 'systemctl restart kafka');
    expect(await readMechanisms('kafka-3')).not.toContain('PLAIN');
  });
});
