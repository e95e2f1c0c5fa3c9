import { randomBytes } from 'node:crypto';
import { createEphemeralAuthority } from '@moult/member-probe/internal/certificates';
import { MongoClient, type MongoClientOptions } from 'mongodb';
import type { OwnersCluster } from '../owners-cluster.js';

/** A replica set that its owner has set up by hand. */
export interface OwnersReplicaSet {
  /** The environment variables that hold the MongoDB credentials for `moult`. */
  readonly variables: Readonly<Record<string, string>>;
  /** An application's client with majority writes. The caller closes it. */
  readonly client: MongoClient;
}

const keys = '/var/lib/mongodb/keys';

/** Initiates a replica set that requires a password and a client certificate. Its members are named by their IP addresses. */
export async function setUpReplicaSet(owner: OwnersCluster): Promise<OwnersReplicaSet> {
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  const authority = await createEphemeralAuthority('team', {
    notBefore: new Date(Date.now() - 3_600_000),
    notAfter: new Date(Date.now() + 365 * 86_400_000),
  });
  const ca = authority.certificate;
  const server = await authority.issue({
    name: 'member',
    dns: [],
    ips: addresses,
    uses: ['server', 'client'],
  });
  const certificate = await authority.issue({ name: 'operator', dns: [], ips: [], uses: ['client'] });
  // Installs the keys, and restarts mongod with --transitionToAuth, which keeps authentication optional until the first user is created.
  await owner.onNodes(`set -e
until [ -d /var/lib/mongodb/db ]; do sleep 1; done
umask 077
mkdir ${keys}
echo '${ca}' >${keys}/ca.pem
echo '${server}' >${keys}/server.pem
echo '${randomBytes(48).toString('base64')}' >${keys}/keyfile
chown -R mongodb ${keys}
systemctl set-environment OPTIONS=--transitionToAuth
systemctl restart mongod`);
  const hosts = addresses.map((address) => `${address}:27017`);
  const options: MongoClientOptions = {
    tls: true,
    ca,
    cert: certificate,
    key: certificate,
    writeConcern: { w: 'majority' },
    serverSelectionTimeoutMS: 180_000,
  };
  for (const host of hosts) await runOnce(`mongodb://${host}/?directConnection=true`, options, { ping: 1 });
  await runOnce(`mongodb://${hosts[0] ?? ''}/?directConnection=true`, options, {
    replSetInitiate: { _id: 'rs0', members: hosts.map((host, _id) => ({ _id, host })) },
  });
  const uri = `mongodb://${hosts.join(',')}/?replicaSet=rs0`;
  const auth = { username: 'admin', password: randomBytes(18).toString('hex') };
  await runOnce(uri, options, {
    createUser: auth.username,
    pwd: auth.password,
    roles: ['root'],
    writeConcern: { w: 3 },
  });
  await owner.onNodes('systemctl unset-environment OPTIONS && systemctl restart mongod');
  const file = await owner.keep('client.pem', certificate);
  return {
    client: new MongoClient(uri, { ...options, auth }),
    variables: {
      MONGODB_USERNAME: auth.username,
      MONGODB_PASSWORD: auth.password,
      MONGODB_TLS_CA_FILE: await owner.keep('ca.pem', ca),
      MONGODB_TLS_CERT_FILE: file,
      MONGODB_TLS_KEY_FILE: file,
    },
  };
}

async function runOnce(
  uri: string,
  options: MongoClientOptions,
  command: Record<string, unknown>,
): Promise<void> {
  await using client = new MongoClient(uri, options);
  await client.db('admin').command(command);
}
