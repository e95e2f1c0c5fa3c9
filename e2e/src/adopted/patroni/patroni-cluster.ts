import { randomBytes } from 'node:crypto';
import { createEphemeralAuthority } from '@moult/member-probe/internal/certificates';
import { httpTransport, postgresClient } from '@moult/postgres-probe';
import type { PostgresClient } from '@moult/postgres-probe/internal';
import type { OwnersCluster } from '../owners-cluster.js';
import type { Client } from '../owners-traffic.js';

/** A Patroni cluster that its owner has set up by hand. */
export interface OwnersPatroni {
  /** The environment variables that hold the PostgreSQL, Patroni and etcd credentials for `moult`. */
  readonly variables: Readonly<Record<string, string>>;
  /** Connects to a member directly. */
  readonly member: (address: string) => PostgresClient;
  /** An application, which writes to the primary and reads from any member. */
  readonly application: Client;
}

/**
 * A script that adds the systemd drop-ins that `adopt` requires. They delay etcd and Patroni until Moult has copied Patroni's password file
 * to a new root volume.
 */
export const waitForFiles = `for unit in etcd patroni; do
  mkdir /etc/systemd/system/$unit.service.d
  printf '[Unit]\\nConditionPathIsMountPoint=/data\\nConditionPathExists=!/data/.moult-files\\n' >/etc/systemd/system/$unit.service.d/data.conf
done`;

const newPassword = (): string => randomBytes(18).toString('hex');

/** Starts a cluster with Patroni's defaults: asynchronous replication and a `ttl` of 30 s. Its etcd requires client certificates. */
export async function setUpPatroni(owner: OwnersCluster): Promise<OwnersPatroni> {
  const ips = Object.values(await owner.nodes()).map(({ address }) => address);
  const authority = await createEphemeralAuthority('team', {
    notBefore: new Date(Date.now() - 3_600_000),
    notAfter: new Date(Date.now() + 365 * 86_400_000),
  });
  const server = await authority.issue({ name: 'etcd', dns: [], ips, uses: ['server', 'client'] });
  const certificate = await authority.issue({ name: 'patroni', dns: [], ips: [], uses: ['client'] });
  const password = newPassword();
  const logins = {
    PATRONI_SUPERUSER_USERNAME: 'postgres',
    PATRONI_SUPERUSER_PASSWORD: password,
    PATRONI_RESTAPI_USERNAME: 'patroni',
    PATRONI_RESTAPI_PASSWORD: newPassword(),
  };
  const environment = Object.entries({
    ...logins,
    PATRONI_REPLICATION_USERNAME: 'replicator',
    PATRONI_REPLICATION_PASSWORD: newPassword(),
  }).map(([name, value]) => `${name}=${value}`);
  await owner.onNodes(`set -e
until [ -d /data/postgres ]; do sleep 1; done
mkdir -m 755 /data/keys
cd /data/keys
echo '${authority.certificate}' >ca.pem
umask 077
echo '${server}' >etcd.pem
echo '${certificate}' >patroni.pem
echo '${environment.join('\n')}' >patroni.env
chown etcd etcd.pem
chown postgres patroni.pem
systemctl start etcd patroni`);
  const member = (host: string): PostgresClient =>
    postgresClient({
      database: { host, port: 5432, user: 'postgres', password, database: 'postgres' },
      patroni: { transport: httpTransport({ scheme: 'http', host, port: 8008 }) },
    });
  return {
    variables: {
      ...logins,
      PATRONI_ETCD3_CACERT: await owner.keep('ca.pem', authority.certificate),
      PATRONI_ETCD3_CERT: await owner.keep('patroni.pem', certificate),
    },
    member,
    application: applicationOf(member),
  };
}

/** An application that writes to the primary, and reads from any member. */
export function applicationOf(member: OwnersPatroni['member']): Client {
  const rows = new Map<string, ReadonlyMap<string, string>>();
  return {
    write: (address, key) => member(address).writeKey({ key, value: Buffer.from(key).toString('base64') }),
    // Reads from a cached copy of the table, and reloads it only for a missing key, because one connection per key would take minutes.
    read: async (address, key) => {
      if (rows.get(address)?.has(key) !== true) {
        const all = await member(address).readKeys('', { deadlineMs: 30_000 });
        rows.set(address, new Map(all.map((row) => [row.key, row.value])));
      }
      return rows.get(address)?.get(key) ?? null;
    },
  };
}
