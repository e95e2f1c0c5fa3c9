import { connect } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ensureClusterSecrets } from './ensure-cluster-secrets.js';
import { etcdSecretNames } from '../secrets/new-etcd-secrets.js';
import { certificatesIn } from '../secrets/pem.js';
import { etcdService } from '../service/etcd-service.js';
import { openAuthClient, type EtcdReach, connectToEtcd } from './reach.js';
import { Cluster } from '../test-support/cluster.js';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { etcdAccess } from './etcd-access.js';
import type { EtcdAccessIssued } from './issue.js';
import type { EtcdAccessPlace } from './place.js';

const dayMs = 86_400_000;
const validity = { notBefore: new Date(Date.now() - dayMs), notAfter: new Date(Date.now() + 400 * dayMs) };

class Killed extends Error {}

describe('access to a real cluster of 3.5.16', () => {
  let secrets: MemorySecrets;
  let operators: MemorySecrets;
  let cluster: Cluster;
  /** How many more connections to etcd the command under test may open before the test simulates its kill. */
  let left: number;

  async function start(login: 'wanted' | 'not-wanted', knows: 'applications' | 'none' = 'applications') {
    [secrets, operators, left] = [new MemorySecrets(), new MemorySecrets(), Infinity];
    cluster = await Cluster.start({
      version: '3.5.16',
      tls: 'yes',
      secrets: async (nodes) => {
        await ensureClusterSecrets({ nodes: secrets, operators }, { nodes, login, validity });
        const { clientAuthority } = etcdSecretNames;
        const [first = ''] = certificatesIn(secrets.kept.get(clientAuthority) ?? '');
        return knows === 'none' ? new Map([...secrets.kept, [clientAuthority, first]]) : secrets.kept;
      },
    });
  }
  beforeEach(() => {
    left = Infinity;
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  /** The context of a new command, which shares no state with earlier ones. */
  function command(): EtcdAccessPlace {
    const reach: EtcdReach = {
      nodes: cluster.members.map(({ spec }) => spec.node),
      forward: (node, port) => {
        const { address: host } = cluster.member(node).spec;
        return Promise.resolve(() => {
          left -= 1;
          return left < 0 ? Promise.reject(new Killed()) : Promise.resolve(connect({ host, port }));
        });
      },
      secrets: () => secrets.read([etcdSecretNames.clientAuthority, etcdSecretNames.operator]),
      operatorOnly: () => Promise.resolve(operators.kept),
      now: Date.now,
    };
    const nodes = cluster.members.map(({ spec }) => ({ name: spec.node, serviceAddress: spec.address }));
    return { reach, nodes, secrets, operators };
  }

  /** Runs etcdctl with an application's files. */
  async function ctl(
    { files }: Pick<EtcdAccessIssued, 'files'>,
    ...args: readonly string[]
  ): Promise<string> {
    const [member] = cluster.members;
    const given = Object.entries(files).map(([name, text]) => ({
      content: Buffer.from(text),
      target: `/run/application/${name}`,
    }));
    const tls = ['--cacert=/run/application/ca.pem', '--cert=/run/application/cert.pem'];
    const call = [
      '/usr/bin/etcdctl',
      `--endpoints=${member?.url ?? ''}`,
      ...tls,
      '--key=/run/application/key.pem',
    ];
    return (await member?.run([...call, ...args], given).catch((error: unknown) => String(error))) ?? '';
  }

  /** Runs etcdctl with the operator's certificate. */
  function people(...args: readonly string[]): Promise<string> {
    const own = secrets.kept.get(etcdSecretNames.operator) ?? '';
    const ca = secrets.kept.get(etcdSecretNames.clientAuthority) ?? '';
    const login = etcdService.loginOfPeople(operators.kept);
    const user = `--user=${login?.name ?? ''}:${login?.password ?? ''}`;
    return ctl({ files: { 'ca.pem': ca, 'cert.pem': own, 'key.pem': own } }, user, ...args);
  }

  async function issued(name: string, prefix: string | null = null): Promise<EtcdAccessIssued> {
    const answer = await etcdAccess.issue(command(), { name, prefix, days: 90 });
    if (answer.kind !== 'issued') throw new Error(`refused: ${answer.kind}`);
    return answer;
  }

  async function operatorWrites(value: string): Promise<void> {
    for (const node of command().reach.nodes) {
      const member = await connectToEtcd(command().reach, node);
      await member.writeKey({ key: 'moult/created', value });
      expect((await member.readKey('moult/created', 'linearizable')).entries).toHaveLength(1);
    }
  }

  // Safety rule: once authentication is enabled, only a root user with a known password and the root role can manage the cluster.
  it('the operator keeps access if enabling authentication is killed at any point', async () => {
    await start('wanted');
    const before = await issued('before');
    let kills = 0;
    for (let end: string | null = null; end === null; kills += 1) {
      left = kills;
      end = await etcdAccess.demandLogin(command(), 'if-wanted').then(
        ({ kind }) => kind,
        () => null,
      );
      left = Infinity;
      await operatorWrites(`after kill ${String(kills)}`);
      if (end !== null) expect(['switched-on', 'was-on']).toContain(end);
    }
    expect(kills).toBeGreaterThan(12);
    expect(await etcdAccess.isAsked(command().reach)).toBe(true);
    // An application with an earlier certificate now has a user, limited to its own prefix.
    expect(await ctl(before, 'put', 'before/a', '1')).toContain('OK');
    expect(await ctl(before, 'put', 'other/a', '1')).toContain('permission denied');
  });

  it('gives operators a login that reads and writes every key, but cannot change users or members', async () => {
    await start('wanted');
    await etcdAccess.demandLogin(command(), 'if-wanted');
    // Simulates a cluster that was created before the operator login existed.
    const asRoot = await openAuthClient(command().reach);
    await asRoot.deleteUser('operator');
    operators.kept.delete('operator-password');
    await asRoot.addUser({ name: 'operator', password: 'of somebody else' });
    await etcdAccess.demandLogin(command(), 'if-wanted');
    expect(operators.kept.has('operator-password')).toBe(false);
    expect(etcdService.loginOfPeople(operators.kept)?.name).toBe('root');
    await asRoot.deleteUser('operator');
    expect(await etcdAccess.demandLogin(command(), 'if-wanted')).toEqual({ kind: 'was-on' });

    expect(etcdService.loginOfPeople(operators.kept)?.name).toBe('operator');
    for (const key of ['any/a', 'moult/created']) expect(await people('put', key, '1')).toContain('OK');
    expect(await people('get', '--prefix', '', '--keys-only')).toContain('any/a');
    expect(await people('member', 'list')).toContain('etcd-3');
    expect(await people('endpoint', 'status')).toContain('3.5.16');
    expect(await people('alarm', 'list')).toBe('');
    for (const forbidden of [
      ['user', 'list'],
      ['user', 'grant-role', 'operator', 'root'],
      ['auth', 'disable'],
      ['member', 'add', 'more', '--peer-urls=https://127.9.9.9:2380'],
      ['snapshot', 'save', '/data/all'],
    ])
      expect(await people(...forbidden), forbidden.join(' ')).toContain('permission denied');
  });

  // Safety rule: if neither stored password worked, the password could never be changed again.
  it('the operator keeps access if a password rotation is killed at any point', async () => {
    await start('wanted');
    await etcdAccess.demandLogin(command(), 'if-wanted');
    const billing = await issued('billing');
    const before = new Map(operators.kept);
    let kills = 0;
    for (let end: string | null = null; end === null; kills += 1) {
      left = kills;
      end = await etcdAccess.renewPasswords(command()).then(
        ({ kind }) => kind,
        () => null,
      );
      left = Infinity;
      await operatorWrites(`after kill ${String(kills)}`);
      if (end !== null) expect(end).toBe('renewed');
    }
    expect(kills).toBeGreaterThan(8);
    expect(await people('put', 'any/a', '1')).toContain('OK');
    expect(await ctl(billing, 'put', 'billing/a', '1')).toContain('OK');
    const old = etcdService.loginOfPeople(before)?.password ?? '';
    expect(old).not.toBe(etcdService.loginOfPeople(operators.kept)?.password);
    operators.kept.set('operator-password', old);
    expect(await people('put', 'any/a', '1')).toContain('authentication failed');
  });

  it('lets an application write only below its prefix, until its access is revoked', async () => {
    await start('wanted');
    expect(await etcdAccess.demandLogin(command(), 'if-wanted')).toEqual({ kind: 'switched-on' });
    const billing = await issued('billing', '/billing/');
    expect(await ctl(billing, 'put', '/billing/a', '1')).toContain('OK');
    expect(await ctl(billing, 'get', '/billing/a')).toContain('1');
    for (const key of ['billing/a', '/billing', '/billinh/a', 'moult/created']) {
      expect(await ctl(billing, 'put', key, '1'), key).toContain('permission denied');
      expect(await ctl(billing, 'get', key), key).toContain('permission denied');
    }
    expect(await ctl(billing, 'user', 'list')).toContain('permission denied');
    // Issuing access with a new key prefix replaces the earlier prefix, for both the old and the new certificate.
    const again = await issued('billing', 'invoices/');
    expect(await ctl(billing, 'put', '/billing/a', '2')).toContain('permission denied');
    for (const one of [billing, again]) expect(await ctl(one, 'put', 'invoices/a', '1')).toContain('OK');
    expect(await etcdAccess.list(operators)).toMatchObject([{ name: 'billing', prefix: 'invoices/' }]);
    expect(await etcdAccess.end(command(), 'billing')).toEqual({ kind: 'ended' });
    for (const one of [billing, again]) {
      expect(await ctl(one, 'get', 'invoices/a')).toContain('permission denied');
    }
    expect(await etcdAccess.end(command(), 'billing')).toEqual({ kind: 'unknown' });
    for (const name of ['root', 'operator', 'etcd-1']) {
      expect(await etcdAccess.issue(command(), { name, prefix: null, days: 1 })).toEqual({
        kind: 'name-taken',
      });
    }
  });

  it('without authentication gives a certificate full access, which cannot be revoked', async () => {
    await start('not-wanted');
    expect(await etcdAccess.demandLogin(command(), 'if-wanted')).toEqual({ kind: 'not-wanted' });
    const billing = await issued('billing');
    expect(await ctl(billing, 'put', 'other/a', '1')).toContain('OK');
    expect(await etcdAccess.end(command(), 'billing')).toMatchObject({
      kind: 'open-to-all',
      ends: billing.ends,
    });
    expect(await etcdAccess.demandLogin(command(), 'now')).toEqual({ kind: 'switched-on' });
    expect(await ctl(billing, 'put', 'other/a', '1')).toContain('permission denied');
    expect(await etcdAccess.end(command(), 'billing')).toEqual({ kind: 'ended' });
    await operatorWrites('still');
  });

  it('is not issued until the members have loaded the applications’ CA', async () => {
    await start('not-wanted', 'none');
    const answer = await etcdAccess.issue(command(), { name: 'billing', prefix: null, days: 90 });
    expect(answer).toEqual({ kind: 'not-read', nodes: ['etcd-1', 'etcd-2', 'etcd-3'] });
    expect(await etcdAccess.list(operators)).toEqual([]);
  });
});
