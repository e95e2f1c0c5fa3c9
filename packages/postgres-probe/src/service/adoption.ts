import type { AdoptionSupport } from '@moult/service';
import { etcdVariables } from '../adopted/etcd-client.js';
import { LocalEtcd } from '../adopted/local-etcd.js';
import { connectToAdoptedMember, resolveAdoptedPatroni, memberVariables } from '../client/adopted-member.js';
import { databasePort, patroniPort } from '../client/member.js';
import { readPatroniIdentity } from '../client/patroni.js';
import { adoptedRules } from '../driver/rules.js';
import { look } from '../gather/gather.js';
import { judge } from '../health/judge.js';
import { describeReason } from '../health/reason.js';

/** PostgreSQL 15 as `server_version_num`. Earlier versions do not record the collation versions of databases. */
const oldestServer = 150_000;

/** Adopts PostgreSQL under Patroni, with Patroni's environment variables. */
export const postgresAdoption: AdoptionSupport = {
  server: { process: 'postgres', openFile: '.', environmentPrefix: 'PATRONI_' },
  companions: [{ process: 'etcd', openFile: 'member/snap/db', environmentPrefix: 'ETCD_' }],
  ports: { usual: [patroniPort], others: [databasePort] },
  tls: { ca: 'PATRONI_CTL_CACERT', cert: 'PATRONI_CTL_CERTFILE', key: 'PATRONI_CTL_KEYFILE' },
  login: {
    value: 'PATRONI_SUPERUSER_PASSWORD',
    file: 'MOULT_POSTGRES_PASSWORD_FILE',
    parameter: 'MOULT_POSTGRES_PASSWORD_PARAMETER',
    term: 'password',
    advice:
      'For PostgreSQL, set PATRONI_SUPERUSER_PASSWORD, and allow that user from 127.0.0.1 in pg_hba.conf. For the REST API, set PATRONI_RESTAPI_USERNAME and _PASSWORD; for etcd, PATRONI_ETCD3_USERNAME and _PASSWORD.',
  },
  secrets: { ...memberVariables, ...etcdVariables },
  userDataHazards: [
    { pattern: /\bpg_dropcluster\b/, says: 'deletes a data directory of PostgreSQL' },
    {
      pattern: /\bpatronictl\b.*\s(remove|reinit)\b/,
      says: "discards a member's data or the cluster's state",
    },
  ],
  rules: () => adoptedRules,
  ping: async (connection, node, limits) =>
    readPatroniIdentity(await resolveAdoptedPatroni(connection, node), limits),
  memberName: async (connection, node) => {
    const {
      name,
      version,
      serverVersion = oldestServer,
    } = await readPatroniIdentity(await resolveAdoptedPatroni(connection, node), {});
    if (name === undefined) throw new Error(`Patroni ${version} is too old; update it to 3.2 or newer`);
    if (serverVersion < oldestServer)
      throw new Error('PostgreSQL is too old; Moult needs version 15 or newer');
    // Query Patroni and PostgreSQL now, so that adoption reports wrong credentials and names the environment variables to set.
    const member = await connectToAdoptedMember(connection, node);
    await Promise.all([member.patroni(), member.status()]);
    return name;
  },
  health: async (connection) => {
    const clients = await Promise.all(
      connection.nodes.map((node) => connectToAdoptedMember(connection, node)),
    );
    const [seen, etcd] = await Promise.all([
      // Skip the check of index sort order here, because it can take hours. The upgrade runs it for each node whose locales differ from the
      // primary's.
      look(clients, { now: connection.now, order: 'no' }),
      new LocalEtcd(connection).look(),
    ]);
    const { members, reasons } = judge(seen);
    return {
      members: members.map(({ member, numbers }) => ({
        name: member,
        version: numbers?.version ?? '-',
        role: numbers?.role ?? 'silent',
      })),
      problems: [...reasons.map(describeReason), ...etcd.problems.map(({ because }) => because)],
    };
  },
};
