import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pollUntil } from '@moult/member-fixture';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { Cluster } from '../test-support/cluster.js';
import { command, running } from '../test-support/command.js';
import { password } from '../test-support/member.js';
import { type ClusterReason, describeReason } from './reason.js';

const moment = z.object({
  kind: z.enum(['healthy', 'unhealthy']),
  leader: z.string().nullable(),
  writes: z.object({ acknowledged: z.number(), failed: z.number(), longestGapMs: z.number() }),
});

describe('a real cluster', () => {
  let cluster: Cluster;
  let folder: string;
  let access: readonly string[];
  beforeAll(async () => {
    cluster = await Cluster.start();
    folder = await mkdtemp(join(tmpdir(), 'postgres-cli-'));
    const [ca, secret] = [join(folder, 'ca.pem'), join(folder, 'password')];
    await writeFile(ca, cluster.members[0]?.spec.certificate.cert ?? '');
    await writeFile(secret, `${password}\n`);
    access = [
      ...cluster.members.flatMap(({ url }) => ['--address', url]),
      ...['--ca-file', ca, '--password-file', secret, '--timeout', '5s'],
    ];
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  });
  const sentences = async (): Promise<string> =>
    (await cluster.look()).reasons.map((reason) => describeReason(reason)).join('\n');
  const seen = (words: RegExp): Promise<true> =>
    pollUntil(String(words), async () => (words.test(await sentences()) ? true : null));

  it('is checked by the command, over TLS and with a password from a file', async () => {
    const well = await command('check', ...access);
    expect(well).toMatchObject({ code: 0, err: '' });
    expect(well.out).toMatch(/^Healthy: .* pg-\d .* term \d+.* 3 voters.* 1 .*\n$/);
    const nobody = await command('check', ...access.filter((_, at) => !/password/.test(access[at] ?? '')));
    expect(nobody).toMatchObject({ code: 1, out: '' });
    expect(nobody.err).toContain('password');
  });

  it('keeps accepting the writes of watch during a switchover', async () => {
    await using watching = running('watch', ...access, '--json');
    const last = (): z.infer<typeof moment> | null => {
      const line = watching.lines().at(-1);
      return line === undefined ? null : moment.parse(JSON.parse(line));
    };
    const acknowledged = (more: number): Promise<true> => {
      const before = last()?.writes.acknowledged ?? 0;
      return pollUntil('writes', () =>
        Promise.resolve((last()?.writes.acknowledged ?? 0) >= before + more ? true : null),
      );
    };
    await acknowledged(5);
    const from = await cluster.leader();
    const [to] = await cluster.followers();
    await from.client.switchOver({ from: from.spec.node, to: to.spec.node }, { deadlineMs: 30_000 });
    await pollUntil('the new leader', () => Promise.resolve(last()?.leader === to.spec.node ? true : null));
    await acknowledged(5);
    expect((await watching.interrupt()).code).toBe(0);
    await cluster.settled(2);
    expect(await to.client.readKeys('moult/watch/')).toEqual([]);
  });

  it('is unhealthy when a member sorts text in another order than its indexes', async () => {
    const leader = await cluster.leader();
    await leader.query('create extension if not exists amcheck');
    await leader.query(`create table names (name text collate "C" primary key)`);
    await leader.query(`insert into names values ('B'), ('a'), ('C'), ('d')`);
    await leader.query(`update pg_collation set collversion = '1' where collname = 'und-x-icu'`);
    // A different collation version alone is harmless.
    expect((await cluster.look()).kind).toBe('healthy');
    // Simulates an index that was built under a locale that sorted like C.
    await leader.query(`update pg_index set indcollation = (
      select oid::text::oidvector from pg_collation where collname = 'en-x-icu') where indexrelid = 'names_pkey'::regclass`);
    await seen(/pg-\d .*index names_pkey .*database postgres/);
    await leader.query('drop table names');
    await leader.query('alter collation "und-x-icu" refresh version');
    await cluster.settled(2);
  });

  it('is unhealthy when text in JSON is sorted in another order, too', async () => {
    const leader = await cluster.leader();
    await leader.query(`create database texts template template0 icu_locale 'en'`);
    await leader.query(
      `create extension amcheck; create table texts (one jsonb unique); insert into texts values ('"z"'), ('"ä"')`,
      'texts',
    );
    const order = (): Promise<unknown> => leader.client.order('texts', { deadlineMs: 10_000 });
    expect(await order()).toEqual({ kind: 'right' });
    // Switch the database's locale to Swedish, which sorts ä after z, so that the existing index is out of order.
    await leader.query(`update pg_database set daticulocale = 'sv' where datname = 'texts'`);
    expect(await order()).toMatchObject({ kind: 'wrong', index: 'texts_one_key' });
    await leader.query('drop database texts with (force)');
  });

  it('compares the rows of an index that amcheck cannot check, also as a user with the documented privileges', async () => {
    const leader = await cluster.leader();
    const readme = await readFile(join(import.meta.dirname, '../../README.md'), 'utf8');
    const rights = [...readme.matchAll(/```sql\n([^`]+)```/g)].map(([, sql = '']) => sql).join('');
    await leader.query(rights.replace('…', password));
    const client = leader.clientWith({ user: 'probe' });
    expect((await client.status()).history).toMatchObject({ kind: 'read' });
    // With a nondeterministic collation, amcheck gives the same error as 15.20 does for older indexes on char(n).
    await leader.query(`create collation alike (provider = icu, locale = 'en', deterministic = false)`);
    const orderOf = async (rows: string): Promise<unknown> => {
      await leader.query(`create table codes (kind int, code char(2) collate "C");
        create index codes_order on codes (kind desc, code);
        insert into codes values ${rows};
        update pg_index set indcollation = format('0 %s', 'alike'::regcollation::oid)::oidvector
          where indexrelid = 'codes_order'::regclass`);
      const check = leader.query(`select bt_index_check('codes_order')`);
      await expect(check).rejects.toThrow('deduplication is safe');
      const order = await client.order('postgres', { deadlineMs: 10_000 });
      await leader.query('drop table codes');
      return order;
    };
    const right = await orderOf(`(2, 'b'), (1, 'A'), (1, 'B'), (1, 'B'), (1, null), (null, 'a')`);
    expect(right).toEqual({ kind: 'right' });
    const wrong = await orderOf(`(2, 'b'), (1, 'B'), (1, 'a')`);
    expect(wrong).toMatchObject({ kind: 'wrong', index: 'codes_order' });
    await leader.query('drop collation alike');
  });

  it('names settings that need a restart of PostgreSQL', async () => {
    const leader = await cluster.leader();
    const archive = (mode: string): Promise<unknown> =>
      leader.client.changeSettings({ postgresql: { parameters: { archive_mode: mode } } });
    const waiting = async (): Promise<readonly string[] | null> =>
      (await leader.client.patroni()).pendingRestart ?? null;
    await archive('always');
    expect(await pollUntil('a setting that waits', waiting)).toEqual(['archive_mode']);
    await archive('on');
    await pollUntil('none that waits', async () => ((await waiting()) === null ? true : null));
  });

  it('reports failed WAL archiving until it works again', async () => {
    const leader = await cluster.leader();
    const archiveBy = async (command: string): Promise<void> => {
      const parameters = { archive_command: command };
      await leader.client.changeSettings({ postgresql: { parameters } });
    };
    const failed = async (): Promise<string | null> => {
      await leader.fillLog(1_000);
      return (await leader.client.status()).failedArchive ?? null;
    };
    expect(await failed()).toBeNull();
    await archiveBy('false');
    expect(await pollUntil('a failure', failed)).toMatch(/^[0-9A-F]{24}$/);
    await archiveBy('true');
    await pollUntil('an archive', async () => ((await failed()) === null ? true : null));
  });

  it('is unhealthy when a standby needs WAL that was removed, although Patroni reports it running', async () => {
    const leader = await cluster.leader();
    const [victim] = await cluster.followers();
    await leader.client.changeSettings({ member_slots_ttl: 0 });
    await victim.stop();
    const slot = victim.spec.node.replace('-', '_');
    await pollUntil('the slot to go', async () =>
      (await leader.client.status()).slots.some(({ name }) => name === slot) ? null : true,
    );
    for (let files = 0; files < 4; files += 1) await leader.fillLog(1_000_000);
    await leader.query('checkpoint');
    await victim.startAgain();
    await seen(new RegExp(`${victim.spec.node} receives no WAL`));
    await pollUntil('Patroni to call it running', async () => {
      const said = await victim.client.patroni().catch(() => null);
      return said?.state === 'running' ? true : null;
    });
    // Poll until the health check names the cause: the standby reconnects every five seconds, and pg_stat_wal_receiver briefly shows
    // `streaming` until the primary rejects it. During that moment, only its lag marks it as unhealthy.
    await pollUntil('the diagnosis', async () => {
      const said = await sentences();
      expect(said).toContain(`${victim.spec.node} has `);
      expect(said).toContain('of WAL to replay');
      return said.includes(`${victim.spec.node} receives no WAL`) ? true : null;
    });
  });
});

describe('a real cluster that could lose commits', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
    await cluster.settled(2);
  });
  afterAll(() => cluster[Symbol.asyncDispose]());
  const seen = (...words: readonly string[]): Promise<true> =>
    pollUntil(words.join('; '), async () => {
      const sentences = (await cluster.look()).reasons.map((reason) => describeReason(reason));
      return words.every((one) => sentences.includes(one)) ? true : null;
    });
  const tagFollowers = async (tags: Readonly<Record<string, boolean>>): Promise<void> => {
    for (const member of await cluster.followers()) await member.tag(tags);
  };

  it('is unhealthy while no standby is synchronous', async () => {
    const leader = await cluster.leader();
    await leader.client.changeSettings({ synchronous_mode_strict: false });
    await tagFollowers({ nosync: true });
    await seen(
      describeReason({ kind: 'no-synchronous-standby', strict: false }),
      describeReason({ kind: 'no-candidate' }),
    );
    await tagFollowers({});
    await leader.client.changeSettings({ synchronous_mode_strict: true });
    await cluster.settled(2);
  });

  it('is unhealthy when tags keep every other member from taking over', async () => {
    const [one, other] = await cluster.followers();
    await one.tag({ nofailover: true });
    await pollUntil('the first tag', async () =>
      (await one.client.members()).some(({ name, mayLead }) => name === one.spec.node && !mayLead)
        ? true
        : null,
    );
    expect((await cluster.settled()).kind).toBe('healthy');
    await other.tag({ failover_priority: 0 });
    await seen(describeReason({ kind: 'no-candidate' }));
    await tagFollowers({});
    await cluster.settled(2);
  });

  // This test simulates the state after a split brain, in which Patroni's own endpoints still report all members as running.
  it('is unhealthy when members have diverged, even on the same timeline', async () => {
    const leader = await cluster.leader();
    const [one, other] = await cluster.followers();
    await leader.client.changeSettings({ pause: true });
    await pollUntil('the pause', async () =>
      (await cluster.look()).reasons.some(({ kind }) => kind === 'paused') ? true : null,
    );
    const { timeline } = await leader.client.status();
    await one.query('select pg_promote()');
    await leader.fillLog(1_000);
    await other.query('select pg_promote()');
    const [first, second] = await Promise.all([one, other].map((member) => member.client.status()));
    expect([first?.timeline, second?.timeline]).toEqual([timeline + 1, timeline + 1]);
    const { reasons } = await cluster.look();
    expect(
      reasons.flatMap((reason) => (reason.kind === 'member' ? [reason.reason.kind] : [])).sort(),
    ).toEqual(expect.arrayContaining(['leads-too', 'old-term', 'other-history']));
  });
});

describe('a real cluster with small volumes', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start({ volumeMb: 500 });
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  it('is unhealthy once a standby’s volume is full, and keeps accepting writes', async () => {
    const [leader, [full]] = [await cluster.leader(), await cluster.followers()];
    await full.fillVolume();
    // Write several WAL files, because the standby can recycle old ones before it needs new disk space.
    for (let files = 0; files < 8; files += 1) await leader.fillLog(16_000_000);
    const isRed = (one: ClusterReason): boolean =>
      one.kind === 'member' &&
      one.member === full.spec.node &&
      (one.reason.kind === 'not-streaming' ||
        (one.reason.kind === 'silent' && one.reason.heard === undefined));
    const { leader: still } = await pollUntil('a red member', async () => {
      const health = await cluster.look();
      return health.reasons.some(isRed) ? health : null;
    });
    expect(still).toBe(leader.spec.node);
    // Commits wait until Patroni removes the failed standby from the set of synchronous standbys.
    const write = (): Promise<void> => leader.client.writeKey({ key: 'order', value: 'taken' });
    await pollUntil('a write', () =>
      write().then(
        () => true,
        () => null,
      ),
    );
  });
});
