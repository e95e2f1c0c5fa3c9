import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { askPostgres, findPostgresPrimary } from '@moult/laboratory';
import { expect } from 'vitest';
import { type ArchivingCluster, slowly } from '../../own-cluster/archiving-cluster.js';

/** The prefix of a command that root runs as postgres. */
export const asPostgres = 'cd /; runuser -u postgres --';

/** The members of a cluster by their roles. */
export interface Roles {
  readonly primary: string;
  readonly standbys: readonly [string, string];
}

/** Inspects and disturbs the nodes of an archiving cluster's `dev`. */
export class RecoveringCluster {
  readonly #lab: ArchivingCluster['lab'];

  constructor({ lab }: ArchivingCluster) {
    this.#lab = lab;
  }

  query(node: string, sql: string): Promise<string> {
    return askPostgres(this.#lab, node, sql);
  }

  patronictl(node: string, words: string): Promise<string> {
    return this.#lab.root(node, `${asPostgres} patronictl -c /run/postgres/patroni.json ${words}`);
  }

  /** Waits until a query returns this value. */
  async waitForValue(node: string, sql: string, value: string): Promise<void> {
    await expect.poll(() => this.query(node, sql).catch(String), { ...slowly, interval: 1_000 }).toBe(value);
  }

  /** Waits until both standbys are synchronous. */
  async waitForRoles(): Promise<Roles> {
    await expect.poll(() => findPostgresPrimary(this.#lab), slowly).toBeDefined();
    const primary = await findPostgresPrimary(this.#lab);
    await this.waitForValue(
      primary,
      "select count(*) from pg_stat_replication where sync_state = 'sync'",
      '2',
    );
    const [one = '', other = ''] = (await this.#lab.describe()).nodes
      .map(({ name }) => name)
      .filter((name) => name !== primary);
    return { primary, standbys: [one, other] };
  }

  /** Copies a file, whose path is relative to this folder, to a node. */
  async upload(node: string, from: string, to: string): Promise<void> {
    const text = await readFile(resolve(import.meta.dirname, from), 'utf8');
    await this.#lab.root(node, `cat >${to} <<'UPLOAD'\n${text}UPLOAD\nchmod 755 ${to}`);
  }

  /** Suspends a node's next startup process. Returns a function that says whether that has happened. */
  async holdStartup(node: string, words: string): Promise<() => Promise<boolean>> {
    const unit = `hold-startup-${String(Date.now())}`;
    await this.upload(node, 'hold-startup.py', '/run/hold-startup.py');
    await this.#lab.root(node, `systemd-run -q --unit=${unit} python3 /run/hold-startup.py ${words}`);
    return async () => (await this.#lab.root(node, `journalctl -u ${unit} -o cat`)).includes('suspended');
  }

  /** Writes 64 MiB of WAL a round, each with a checkpoint. Returns the lowest share of the volume that was free. */
  async writeWal(primary: string, rounds: number): Promise<number> {
    const free: number[] = [];
    for (let round = 0; round < rounds; round += 1) {
      await this.query(primary, 'select pg_current_xact_id(), pg_switch_wal(), pg_sleep(0.5);\n'.repeat(4));
      const share = "df -P /var/lib/moult/data | awk 'NR == 2 { print $4 / $2 }'";
      free.push(Number(await this.#lab.root(primary, share)));
      await this.query(primary, 'checkpoint');
    }
    return Math.min(...free);
  }

  readSegment(primary: string): Promise<string> {
    return this.query(primary, 'select pg_walfile_name(pg_current_wal_lsn())');
  }

  /** Whether a member has the WAL at a segment's position, on any timeline. */
  async hasSegment(node: string, segment: string): Promise<boolean> {
    const sql = `select count(*) > 0 from pg_ls_waldir() where name like '%${segment.slice(8)}'`;
    return (await this.query(node, sql)) === 't';
  }

  /** Archives the history of a timeline that begins now, and that no member follows. It is newer than that of the next promotion. */
  async archiveAbandonedTimeline(primary: string): Promise<void> {
    const current = (await this.readSegment(primary)).slice(0, 8);
    const fork = await this.query(primary, 'select pg_current_wal_lsn()');
    const script = `cd /run/postgres-archive
path=/tmp/$(printf %08X $((0x${current} + 2))).history
cat /var/lib/moult/data/postgres/17/pg_wal/${current}.history >$path || :
printf "%d\\t${fork}\\tabandoned\\n" 0x${current} >>$path
stanza=$(ls work | sed -n "s/.created//p")
/usr/lib/moult/pgbackrest --config=$PWD/pgbackrest.conf --stanza=$stanza --no-archive-async archive-push $path`;
    await this.#lab.root(primary, `${asPostgres} sh -euc '${script}'`);
  }

  async countBackups(node: string): Promise<number> {
    const info = `${asPostgres} /usr/lib/moult/archive info --output=json`;
    return Number(await this.#lab.root(node, `${info} | jq '[.[].backup[]] | length'`));
  }
}
