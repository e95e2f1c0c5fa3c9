import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EtcdRefused } from '../client/refusal.js';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import type { ObservedMember } from '@moult/rolling-upgrade/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Login, newLogin } from '../client/login.js';
import { etcdSecretNames, generateEtcdSecrets } from '../secrets/new-etcd-secrets.js';
import { snapshotFolder } from '../snapshot/store.js';
import { pollUntil } from '@moult/member-fixture';
import { Cluster } from '../test-support/cluster.js';
import { healthy, observeHealth } from '../test-support/observe-health.js';
import { etcdDriver } from './driver.js';
import { etcdRules } from './rules.js';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'etcd-dangers-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

function driverOf(cluster: Cluster, login?: Login): ServiceDriver {
  return etcdDriver({
    rules: etcdRules({ electionTimeoutMs: 1_000 }),
    nodes: cluster.members.map(({ spec }) => spec.node),
    connect: (node) => Promise.resolve(cluster.member(node).clientWith(login === undefined ? {} : { login })),
    snapshots: snapshotFolder(folder),
    now: Date.now,
  });
}

const digestOf = ({ answer }: ObservedMember): string =>
  answer.kind === 'answered' ? (answer.digest ?? '') : '';

const names = ['etcd-1', 'etcd-2', 'etcd-3'];

describe.each(['3.4.23', '3.5.16'] as const)('a real cluster of %s', (version) => {
  it('that has exceeded its quota reports it on every member, and is unsafe to upgrade', async () => {
    await using cluster = await Cluster.start({ version, args: ['--quota-backend-bytes=200000'] });
    const leader = await cluster.leader();
    const full = async (): Promise<true | null> => {
      const value = 'x'.repeat(50_000);
      const refused = await leader.client.writeKey({ key: 'large', value }).catch((error: unknown) => error);
      return refused instanceof EtcdRefused && refused.says.includes('space exceeded') ? true : null;
    };
    await pollUntil('the quota', full);
    await pollUntil('the alarm', async () => ((await leader.client.alarms()).length > 0 ? true : null));
    const { unsafe } = await driverOf(cluster).look(names);
    expect(unsafe.length).toBeGreaterThan(0);
    for (const one of unsafe) expect(one).toMatchObject({ setting: 'alarm', value: 'NOSPACE' });
    expect((await observeHealth(cluster)).kind).toBe('unhealthy');
  });

  it('with a learner that never started is healthy, but unsafe to upgrade', async () => {
    await using cluster = await Cluster.start({ version });
    const endpoint = `--endpoints=${cluster.members.map(({ url }) => url).join()}`;
    const [member] = cluster.members;
    const late = ['member', 'add', 'late', '--learner', '--peer-urls=http://127.0.0.1:1'];
    // etcd accepts a new member only after all members have been connected for five seconds.
    await pollUntil('the learner', async () => {
      const added = member?.run(['/usr/bin/etcdctl', endpoint, ...late]).catch(() => null);
      return (await added) ?? null;
    });
    const { unsafe } = await driverOf(cluster).look(names);
    expect(unsafe).toMatchObject([{ setting: 'learner', value: 'true' }]);
    expect(await healthy(cluster)).toMatchObject({ healthyVoters: 3, failureTolerance: 1 });
  });

  it('with one corrupted byte on a member’s disk is detected, and the member is named', async () => {
    await using cluster = await Cluster.start({ version });
    const leader = await cluster.leader();
    await leader.client.writeKey({ key: 'precious', value: 'as-it-was-written' });
    const [victim] = await cluster.followers();
    await victim.stop();
    await victim.corrupt('as-it-was-written', 'as-it-was-writteN');
    await victim.startAgain();
    await cluster.settled();
    const { unsafe, members } = await driverOf(cluster).look(names);
    expect(new Set(members.map(digestOf)).size).toBe(2);
    expect(unsafe).toMatchObject([{ node: victim.spec.node, setting: 'data' }]);
    expect((await observeHealth(cluster)).reasons).toMatchObject([{ kind: 'unequal-hashes' }]);
  });

  it('whose CORRUPT alarm names the wrong member is told the command that removes the right one', async () => {
    await using cluster = await Cluster.start({ version });
    const [leader, [victim, blamed]] = [await cluster.leader(), await cluster.followers()];
    await leader.client.writeKey({ key: 'precious', value: 'as-it-was-written' });
    await victim.stop();
    await victim.corrupt('as-it-was-written', 'as-it-was-writteN');
    await victim.startAgain();
    await cluster.settled();
    const alarm = { action: 'ACTIVATE', memberID: (await blamed.client.status()).memberId, alarm: 'CORRUPT' };
    await fetch(`${leader.url}/v3/maintenance/alarm`, { method: 'POST', body: JSON.stringify(alarm) });
    const observe = async () => (await driverOf(cluster).look(names)).members;
    const listCommands = async () =>
      (await observe()).flatMap(({ node, answer: { problems = [] } }) =>
        problems.flatMap(({ remedy }) => (remedy?.command ? { node, words: remedy.command.words } : [])),
      );
    await expect.poll(listCommands).toMatchObject([{ node: victim.spec.node }]);
    // The container has no shell.
    const advised = (await listCommands())[0]?.words.at(-1)?.split(' && ') ?? [];
    const endpoints = `--endpoints=${cluster.members.map(({ url }) => url).join()}`;
    // etcd removes a member only after the others have been connected for five seconds.
    for (const line of advised)
      await pollUntil(line, () =>
        leader.run([...`/usr/bin/${line}`.split(' '), endpoints]).catch(() => null),
      );
    const countHealthy = async () =>
      (await observe()).filter(({ answer }) => answer.kind === 'answered' && answer.healthy).length;
    await expect.poll(countHealthy).toBe(2);
  });

  it('without a quorum has reachable but unhealthy members, and accepts no change', async () => {
    await using cluster = await Cluster.start({ version });
    const [one, other] = await cluster.followers();
    await one.kill();
    await other.kill();
    const health = await pollUntil('the leader to step down', async () => {
      const seen = await observeHealth(cluster);
      return seen.leader === null ? seen : null;
    });
    expect(health).toMatchObject({ kind: 'unhealthy', failureTolerance: -2 });
    const call = { token: 't', notAfter: Date.now() + 60_000 };
    const outcome = await driverOf(cluster).saveSnapshot('plan', 'etcd-1', call);
    expect(outcome).toEqual({ kind: 'again', because: expect.stringMatching(/\blead/) as unknown });
  });

  it('with authentication is queried with a password, and with a new token after a member restarts', async () => {
    await using cluster = await Cluster.start({ version });
    const [member] = cluster.members;
    const ctl = async (...args: readonly string[]): Promise<string> =>
      (await member?.run(['/usr/bin/etcdctl', `--endpoints=${member.url}`, ...args])) ?? '';
    await ctl('user', 'add', 'root:not-a-secret');
    await ctl('user', 'grant-role', 'root', 'root').catch(() => ctl('role', 'add', 'root'));
    await ctl('user', 'grant-role', 'root', 'root');
    await ctl('auth', 'enable');
    const login = newLogin({ name: 'root', password: 'not-a-secret' });
    const nobody = await (
      await cluster.leader()
    ).client
      .readKey('k', 'linearizable')
      .catch((error: unknown) => error);
    expect(nobody).toBeInstanceOf(EtcdRefused);
    const root = driverOf(cluster, login);
    const call = { token: 't', notAfter: Date.now() + 60_000 };
    expect(await root.saveSnapshot('plan', 'etcd-1', call)).toMatchObject({
      kind: 'done',
      result: { inspected: 'yes' },
    });
    const { members, unsafe } = await root.look(names);
    expect(members.map(({ answer }) => answer)).toMatchObject(
      Array(3).fill({ kind: 'answered', healthy: true, sentinel: 'readable' }),
    );
    expect(unsafe).toEqual([]);
    // Check that the digests are equal, which proves that the hashes were read. Unread hashes would also report no unsafe setting, but give
    // different digests.
    expect(new Set(members.map(digestOf)).size).toBe(1);
    const kept = member?.clientWith({ login });
    await kept?.readKey('k', 'linearizable');
    await member?.stop();
    // The first login happens while the first member to be queried is down.
    const late = driverOf(cluster, newLogin({ name: 'root', password: 'not-a-secret' }));
    await pollUntil('the others to answer', async () => {
      const [gone, ...others] = (await late.look(names)).members.map(({ answer }) => answer.kind);
      expect(gone).toBe('silent');
      return others.every((kind) => kind === 'answered') ? true : null;
    });
    await member?.startAgain();
    await pollUntil(
      'an answer',
      async () => (await kept?.readKey('k', 'linearizable').catch(() => null)) ?? null,
    );
    const wrong = member?.clientWith({ login: newLogin({ name: 'root', password: 'guessed' }) });
    await expect(wrong?.readKey('k', 'linearizable')).rejects.toThrow(/root cannot log in/);
  });

  it('refuses a connection without a certificate, with one from another CA, or under another name', async () => {
    await using cluster = await Cluster.start({ version, tls: 'yes' });
    const [member] = cluster.members;
    const secrets = member?.spec.secrets;
    if (member === undefined || secrets === null || secrets === undefined)
      throw new Error('secrets were expected');
    const ca = secrets.get(etcdSecretNames.clientAuthority) ?? '';
    const ask = (tls: { ca: string; cert?: string; key?: string }): Promise<unknown> =>
      member.clientWith({}, tls).status();
    const own = secrets.get(etcdSecretNames.operator) ?? '';
    await expect(ask({ ca, cert: own, key: own })).resolves.toMatchObject({ version });
    await expect(ask({ ca })).rejects.toThrow();
    const day = 86_400_000;
    const validity = { notBefore: new Date(Date.now() - day), notAfter: new Date(Date.now() + day) };
    const others = await generateEtcdSecrets({ nodes: [], validity });
    const strange = others.get(etcdSecretNames.operator) ?? '';
    await expect(ask({ ca, cert: strange, key: strange })).rejects.toThrow();
    const forged = others.get(etcdSecretNames.clientAuthority) ?? '';
    await expect(ask({ ca: forged, cert: own, key: own })).rejects.toThrow(/certificate|self-signed|verify/);
    const peer = secrets.get(etcdSecretNames.peer(member.spec.node)) ?? '';
    await expect(ask({ ca, cert: peer, key: peer })).rejects.toThrow();
  });
});
