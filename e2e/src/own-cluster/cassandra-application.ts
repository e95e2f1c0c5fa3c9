import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, policies, types } from 'cassandra-driver';

const { one, quorum } = types.consistencies;

/** How many acknowledged rows a replica lacks, and how many deleted ones it has. */
export interface Discrepancy {
  readonly missing: number;
  readonly revived: number;
}

/** An application that inserts and deletes rows at QUORUM, and remembers every acknowledgement. It connects over the network. */
export class CassandraApplication {
  readonly #folder: string;
  readonly #addresses: readonly string[];
  /** Whether each row exists, by table. A row is absent from its map while the outcome of its last write is unknown. */
  readonly #rows = new Map<string, Map<number, boolean>>();
  #lastId = 0;

  /** `folder` has the files of `access issue shop`. */
  constructor(folder: string, addresses: readonly string[]) {
    this.#folder = folder;
    this.#addresses = addresses;
  }

  /** Creates a table with 300 rows. It has no read repair, which would hide a replica's gaps. */
  async createTable(table: string, options = ''): Promise<void> {
    await this.execute(
      `CREATE TABLE shop.${table} (id int PRIMARY KEY) WITH read_repair = 'NONE' ${options}`,
    );
    this.#rows.set(table, new Map());
    await this.change(table, { inserts: 300, deletes: 0 });
  }

  /** Creates a table with this many MB of data that does not compress. */
  async createBulk(table: string, megabytes: number): Promise<void> {
    await this.execute(`CREATE TABLE shop.${table} (id int PRIMARY KEY, value blob)`);
    await this.#withClient(this.#addresses, async (client) => {
      const cql = `INSERT INTO shop.${table} (id, value) VALUES (?, ?)`;
      for (let id = 0; id < 4 * megabytes; id += 1)
        await client.execute(cql, [id, randomBytes(250_000)], { hints: ['int', 'blob'] });
    });
  }

  async dropTable(table: string): Promise<void> {
    await this.execute(`DROP TABLE shop.${table}`);
    this.#rows.delete(table);
  }

  execute(cql: string): Promise<unknown> {
    return this.#withClient(this.#addresses, (client) => client.execute(cql));
  }

  /** Inserts rows, and deletes the oldest ones. `through` is the index of the only coordinator. */
  change(table: string, counts: { inserts: number; deletes: number }, through?: number): Promise<void> {
    const addresses = this.#addresses.filter((_, at) => through === undefined || at === through);
    return this.#withClient(addresses, async (client) => {
      for (let count = 0; count < counts.deletes; count += 1) await this.#write(client, table, 'delete');
      for (let count = 0; count < counts.inserts; count += 1) await this.#write(client, table, 'insert');
    });
  }

  /** Inserts and deletes rows during some work. */
  async keepWriting<Value>(table: string, work: () => Promise<Value>): Promise<Value> {
    const stopping = new AbortController();
    const writing = this.#withClient(this.#addresses, async (client) => {
      for (let count = 0; !stopping.signal.aborted; count += 1) {
        // A write that fails has an unknown outcome, and is not judged.
        await this.#write(client, table, count % 4 === 3 ? 'delete' : 'insert').catch(() => undefined);
        await sleep(50);
      }
    });
    try {
      return await work();
    } finally {
      stopping.abort();
      await writing;
    }
  }

  /** Overwrites rows from several clients for some time, and returns the acknowledged writes per second. They are not judged. */
  measureWrites(table: string, { clients, ms }: { clients: number; ms: number }): Promise<number> {
    return this.#withClient(this.#addresses, async (client) => {
      await client.connect();
      const [cql, began] = [`INSERT INTO shop.${table} (id) VALUES (?)`, performance.now()];
      let count = 0;
      const write = async (): Promise<void> => {
        while (performance.now() - began < ms)
          await client.execute(cql, [-1 - (count++ % 1_000)], { prepare: true });
      };
      await Promise.all(Array.from({ length: clients }, write));
      return (1_000 * count) / (performance.now() - began);
    });
  }

  /** Compares each node's own copy of a table with the acknowledged writes. Every node of a ring of three has all rows. */
  async compareReplicas(table: string): Promise<readonly Discrepancy[]> {
    const expected = [...(this.#rows.get(table) ?? [])];
    const copies = this.#addresses.map((address) =>
      this.#withClient([address], async (client) => {
        const { rows } = await client.execute(`SELECT id FROM shop.${table}`, [], {
          consistency: one,
          fetchSize: 0,
        });
        return new Set(rows.map((row) => row['id'] as number));
      }),
    );
    return (await Promise.all(copies)).map((ids) => ({
      missing: expected.filter(([id, exists]) => exists && !ids.has(id)).length,
      revived: expected.filter(([id, exists]) => !exists && ids.has(id)).length,
    }));
  }

  async #write(client: Client, table: string, kind: 'delete' | 'insert'): Promise<void> {
    const rows = this.#rows.get(table) ?? new Map<number, boolean>();
    const oldest = kind === 'delete' ? [...rows].find(([, exists]) => exists) : undefined;
    const id = oldest?.[0] ?? (this.#lastId += 1);
    rows.delete(id);
    const cql = oldest
      ? `DELETE FROM shop.${table} WHERE id = ?`
      : `INSERT INTO shop.${table} (id) VALUES (?)`;
    await client.execute(cql, [id], { hints: ['int'] });
    rows.set(id, oldest === undefined);
  }

  async #withClient<Value>(
    addresses: readonly string[],
    work: (client: Client) => Promise<Value>,
  ): Promise<Value> {
    const login = await readFile(join(this.#folder, 'credentials'), 'utf8');
    const [, username = '', password = ''] = /username = (.*)\npassword = (.*)/.exec(login) ?? [];
    const { AllowListPolicy, RoundRobinPolicy } = policies.loadBalancing;
    const client = new Client({
      contactPoints: [...addresses],
      credentials: { username, password },
      sslOptions: { ca: await readFile(join(this.#folder, 'ca.pem')), servername: 'localhost' },
      policies: {
        loadBalancing: new AllowListPolicy(
          new RoundRobinPolicy(),
          addresses.map((address) => `${address}:9042`),
        ),
        reconnection: new policies.reconnection.ConstantReconnectionPolicy(1_000),
      },
      protocolOptions: { maxVersion: 4 },
      socketOptions: { readTimeout: 30_000 },
      queryOptions: { consistency: quorum },
    });
    try {
      return await work(client);
    } finally {
      await client.shutdown();
    }
  }
}
