import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { httpTransport } from '@moult/member-probe';
import type { Tls } from '@moult/member-probe/internal';
import { MemberContainer } from '@moult/member-fixture';
import { GenericContainer, type StartedTestContainer, Wait } from 'testcontainers';
import { z } from 'zod';
import { postgresClient, type PostgresClient } from '../client/client.js';
import { type DatabaseAccess, runInSession } from '../client/session.js';
import { leftovers } from './leftovers.js';
import { postgresImage } from './postgres-image.js';

/** The superuser's password in every test cluster. */
export const password = 'not-a-secret';

/** Everything one member is started with. */
export interface MemberSpec {
  readonly node: string;
  /** The member's own loopback address. Its container shares the host's network, so the address stays the same across restarts. */
  readonly address: string;
  readonly volume: string;
  /** Every member's address by its name. */
  readonly cluster: Readonly<Record<string, string>>;
  /** The TLS certificate and key, which all members share. */
  readonly certificate: { readonly cert: string; readonly key: string };
}

/** A real member in a container: etcd, Patroni and PostgreSQL. */
export class Member extends MemberContainer {
  readonly spec: MemberSpec;

  private constructor(spec: MemberSpec, started: StartedTestContainer) {
    super(started);
    this.spec = spec;
  }

  static async start(spec: MemberSpec): Promise<Member> {
    return new Member(spec, await startContainer(spec));
  }

  get url(): string {
    return `https://${this.spec.address}:8008`;
  }

  get client(): PostgresClient {
    return this.clientWith({});
  }

  clientWith(access: Partial<DatabaseAccess>, tls: Tls = this.tls): PostgresClient {
    const { node, address } = this.spec;
    const transport = httpTransport({ scheme: 'https', host: address, port: 8008 }, { tls, label: node });
    return postgresClient({
      database: { ...this.access, tls, ...access },
      patroni: { transport, login: { name: 'operator', password } },
    });
  }

  /** Runs a statement as the superuser. */
  query(text: string, database = 'postgres'): Promise<readonly unknown[]> {
    const asked = { member: this.spec.node, question: text };
    return runInSession({ ...this.access, database }, { asked, deadlineMs: 20_000 }, ({ query }) =>
      query(text),
    );
  }

  /** Sets the member's Patroni tags and reloads Patroni's configuration. */
  async tag(tags: Readonly<Record<string, boolean | number>>): Promise<void> {
    const script = `import json, os, signal, sys
with open('/run/node/patroni.json', 'r+') as file:
    found = json.load(file)
    file.seek(0)
    file.truncate()
    json.dump({**found, 'tags': json.loads(sys.argv[1])}, file)
for name in filter(str.isdigit, os.listdir('/proc')):
    with open(f'/proc/{name}/cmdline', 'rb') as file:
        if file.read().split(b'\\0')[1:2] == [b'/usr/bin/patroni']:
            os.kill(int(name), signal.SIGHUP)`;
    await this.#python(script, JSON.stringify(tags));
  }

  /** Writes this many bytes of WAL without changing any data. */
  async fillLog(bytes: number): Promise<void> {
    const [piece, count] = [500_000, Math.ceil(bytes / 500_000) + 1];
    await this.query(
      `select count(pg_logical_emit_message(false, 'test', repeat('x', ${String(piece)})))
       from generate_series(1, ${String(count)})`,
    );
    await this.query('select pg_switch_wal()');
  }

  /** Fills the member's volume. */
  async fillVolume(): Promise<void> {
    await this.#python(`import os
with open('/data/ballast', 'wb') as file:
    at, portion = 0, 1 << 30
    while portion >= 4096:
        try:
            os.posix_fallocate(file.fileno(), at, portion)
            at += portion
        except OSError:
            portion //= 2`);
  }

  /** Freezes or resumes the WAL replay process with a signal, because Patroni would undo `pg_wal_replay_pause()`. */
  async replay(does: 'stops' | 'goes-on'): Promise<void> {
    const [row] = await this.query(`select pid from pg_stat_activity where backend_type = 'startup'`);
    const { pid } = z.object({ pid: z.number() }).parse(row);
    const signal = does === 'stops' ? 'SIGSTOP' : 'SIGCONT';
    const script = `import os, signal; os.kill(${String(pid)}, signal.${signal})`;
    await this.#python(script);
  }

  /** Freezes its etcd, which then keeps its connections and responds to nothing. */
  async freezeEtcd(): Promise<void> {
    await this.#python(`import os, signal
for name in filter(str.isdigit, os.listdir('/proc')):
    try:
        with open(f'/proc/{name}/comm') as file:
            if file.read() == 'etcd\\n':
                os.kill(int(name), signal.SIGSTOP)
    except FileNotFoundError:
        pass`);
  }

  async #python(...args: readonly string[]): Promise<void> {
    const { exitCode, output } = await this.started.exec(['/usr/bin/python3.11', '-c', ...args]);
    if (exitCode !== 0) throw new Error(output);
  }

  get tls(): Tls {
    return { ca: this.spec.certificate.cert };
  }

  get access(): DatabaseAccess {
    const { address: host } = this.spec;
    return { host, port: 5432, user: 'postgres', password, database: 'postgres', tls: this.tls };
  }
}

async function startContainer(spec: MemberSpec): Promise<StartedTestContainer> {
  const { node, address, volume, cluster, certificate } = spec;
  const files = {
    'patroni.json': JSON.stringify(patroniConfiguration(spec)),
    'cert.pem': certificate.cert,
    'key.pem': certificate.key,
  };
  const etcd = [
    ...['/usr/bin/etcd', `--name=${node}`, '--data-dir=/data/etcd', '--log-level=error'],
    ...[`--listen-client-urls=http://${address}:2379`, `--advertise-client-urls=http://${address}:2379`],
    ...[`--listen-peer-urls=http://${address}:2380`, `--initial-advertise-peer-urls=http://${address}:2380`],
    `--initial-cluster=${Object.entries(cluster)
      .map(([name, host]) => `${name}=http://${host}:2380`)
      .join()}`,
  ];
  const program = await readFile(join(import.meta.dirname, 'node.py'), 'utf8');
  const container = new GenericContainer(await postgresImage())
    .withName(leftovers.name(node))
    .withNetworkMode('host')
    .withBindMounts([{ source: volume, target: '/data', mode: 'rw' }])
    .withCopyContentToContainer([
      { content: program, target: '/node.py' },
      { content: JSON.stringify({ files, etcd }), target: '/node.json' },
    ])
    .withCommand(['-u', '/node.py'])
    .withWaitStrategy(Wait.forLogMessage(/INFO: /))
    .withStartupTimeout(60_000);
  return container.start();
}

/** A member's Patroni configuration. Reference: https://patroni.readthedocs.io/en/latest/yaml_configuration.html */
function patroniConfiguration({ node, address, cluster }: MemberSpec): unknown {
  const [certfile, keyfile] = ['/run/node/cert.pem', '/run/node/key.pem'];
  return {
    scope: 'shop',
    name: node,
    restapi: {
      listen: `${address}:8008`,
      connect_address: `${address}:8008`,
      certfile,
      keyfile,
      // Members query each other's REST API before a failover, so they must trust this certificate.
      cafile: certfile,
      authentication: { username: 'operator', password },
    },
    etcd3: { hosts: Object.values(cluster).map((host) => `${host}:2379`) },
    bootstrap: {
      dcs: {
        // The leader lock's TTL is the minimum that Patroni accepts, so that tests wait less for a failover.
        ttl: 20,
        loop_wait: 2,
        retry_timeout: 5,
        postgresql: {
          use_pg_rewind: true,
          parameters: {
            wal_log_hints: 'on',
            max_connections: 40,
            shared_buffers: '32MB',
            wal_retrieve_retry_interval: '500ms',
            wal_keep_size: '16MB',
            archive_mode: 'on',
            archive_command: 'true',
          },
        },
      },
      initdb: [
        { encoding: 'UTF8' },
        { locale: 'C.UTF-8' },
        { 'locale-provider': 'icu' },
        { 'icu-locale': 'en' },
        'data-checksums',
        // Test data need not survive a crash, and syncing would take a minute on a busy disk.
        'no-sync',
      ],
    },
    postgresql: {
      listen: `${address}:5432`,
      connect_address: `${address}:5432`,
      data_dir: '/data/postgres',
      bin_dir: '/usr/lib/postgresql/15/bin',
      pgpass: '/run/node/pgpass',
      pg_hba: [
        'local all all trust',
        'hostssl all all 127.0.0.0/8 scram-sha-256',
        'host replication all 127.0.0.0/8 scram-sha-256',
      ],
      authentication: {
        superuser: { username: 'postgres', password },
        replication: { username: 'replicator', password },
      },
      parameters: {
        unix_socket_directories: '/run/node',
        fsync: 'off',
        jit: 'off',
        ssl: 'on',
        ssl_cert_file: certfile,
        ssl_key_file: keyfile,
      },
    },
  };
}
