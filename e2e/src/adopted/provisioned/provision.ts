import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { execa } from 'execa';
import { z } from 'zod';
import type { OwnersCluster } from '../owners-cluster.js';
import type { Client } from '../owners-traffic.js';

/** A certificate and its key, as PEM. */
export interface Certified {
  readonly cert: string;
  readonly key: string;
}

/** Issues a certificate with the host's openssl, signed by the CA `by`. Without `by`, it creates a self-signed CA certificate. */
export async function issue(name: string, by?: Certified, address = '127.0.0.1'): Promise<Certified> {
  const cwd = await mkdtemp(join(tmpdir(), 'certificates-'));
  try {
    await writeFile(join(cwd, 'ca.pem'), by === undefined ? '' : by.cert + by.key, { mode: 0o600 });
    const signed = `-CA ca.pem -CAkey ca.pem -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:${address},IP:127.0.0.1`;
    const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -days 365 -subj /CN=${name}`;
    await execa('openssl', (by === undefined ? words : `${words} ${signed}`).split(' '), { cwd });
    return { cert: await readFile(join(cwd, 'cert'), 'utf8'), key: await readFile(join(cwd, 'key'), 'utf8') };
  } finally {
    await rm(cwd, { recursive: true });
  }
}

/** Returns the user's script that installs the etcd package of the given Debian release. */
export async function installScript(suite: 'bookworm' | 'trixie'): Promise<string> {
  return `SUITE=${suite}\n${await readFile(join(import.meta.dirname, 'install.sh'), 'utf8')}`;
}

/** Installs and starts etcd 3.4 over SSH, with a certificate per node. Returns the private keys by node. */
export async function provision(
  owner: OwnersCluster,
  ca: Certified,
): Promise<Readonly<Record<string, string>>> {
  const nodes = Object.entries(await owner.nodes());
  const peers = nodes.map(([name, { address }]) => `${name}=https://${address}:2380`).join(',');
  const install = await installScript('bookworm');
  const keys = nodes.map(async ([name, { address }]) => {
    const { cert, key } = await issue(name, ca, address);
    const tls = (prefix: string): string => `${prefix}_CLIENT_CERT_AUTH=true
${prefix}_TRUSTED_CA_FILE=/etc/ssl/etcd/ca.pem
${prefix}_CERT_FILE=/etc/ssl/etcd/${name}.pem
${prefix}_KEY_FILE=/etc/ssl/etcd/${name}-key.pem`;
    // Creates the user `deploy` first, so that etcd gets a different uid here than in the new image.
    const script = `useradd --system deploy
(${install}) </dev/null
install -d -m 700 -o etcd -g etcd /etc/ssl/etcd
cd /etc/ssl/etcd
printf '%s' '${ca.cert}' >ca.pem
printf '%s' '${cert}' >first.pem
ln -s first.pem ${name}.pem
printf '%s' '${key}' >${name}-key.pem
chown etcd:etcd ${name}-key.pem
chmod 400 ${name}-key.pem
cat >/etc/etcd.env <<SETTINGS
ETCD_NAME=${name}
ETCD_DATA_DIR=/var/lib/etcd
ETCD_LISTEN_CLIENT_URLS=https://${address}:2379,https://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=https://${address}:2379
ETCD_LISTEN_PEER_URLS=https://${address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://${address}:2380
ETCD_INITIAL_CLUSTER=${peers}
${tls('ETCD')}
${tls('ETCD_PEER')}
SETTINGS
echo ${name} >/etc/backup.conf
mkfs.ext4 -q -L etcd-data /dev/sdf
mount /dev/sdf /var/lib/etcd
install -d -m 700 -o etcd -g etcd /var/lib/etcd
systemctl daemon-reload
systemctl start etcd`;
    await owner.onNodes(`set -e\n${script}`, [name]);
    return [name, key] as const;
  });
  return Object.fromEntries(await Promise.all(keys));
}

const written = z.object({ header: z.object({ revision: z.string() }) });
const found = written.extend({ kvs: z.array(z.object({ value: z.string() })).default([]) });

/** An application that authenticates with a client certificate. */
export function tlsClient(ca: Certified, own: Certified): Client {
  const call = (host: string, method: string, body: object, timeoutMs: number): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const target = { host, port: 2379, path: `/v3/kv/${method}`, method: 'POST' };
      request({ ...target, ...own, ca: ca.cert, signal: AbortSignal.timeout(timeoutMs) }, (answer) =>
        resolve(json(answer)),
      )
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  return {
    write: async (address, key) => {
      written.parse(await call(address, 'put', { key: btoa(key), value: btoa(key) }, 2_000));
    },
    read: async (address, key) =>
      found.parse(await call(address, 'range', { key: btoa(key), serializable: true }, 30_000)).kvs[0]
        ?.value ?? null,
  };
}
