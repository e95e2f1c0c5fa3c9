import { readSecret } from '@moult/member-probe/internal';
import type { ClusterConnection, ClusterLayout } from '@moult/service';
import type { Document } from 'mongodb';
import { memberOf, port, secretNames, type User } from '../client/connect.js';
import { keyStore } from '../client/keys.js';
import { acknowledged, majority, type MongoMember } from '../client/member.js';
import { hello, connectToPrimary } from '../client/primary.js';
import { codes, hasCode } from '../client/refusal.js';
import { nodeTag } from '../client/replica-set.js';
import { electionTimeoutMs } from '../driver/rules.js';

const cluster = { cluster: true } as const;

/** The least privileges of Moult's users. Neither can read the applications' data. */
const privileges: Readonly<Record<Exclude<User, 'admin'>, readonly Document[]>> = {
  'moult-finalize': [{ resource: cluster, actions: ['setFeatureCompatibilityVersion'] }],
  moult: [
    {
      resource: cluster,
      actions: [
        'getCmdLineOpts',
        'getParameter',
        'inprog',
        'serverStatus',
        'replSetGetConfig',
        'replSetGetStatus',
        'replSetStateChange',
      ],
    },
    {
      resource: { db: keyStore.database, collection: keyStore.collection },
      actions: ['find', 'insert', 'update', 'remove'],
    },
    { resource: { db: 'local', collection: '' }, actions: ['listCollections'] },
    { resource: { db: 'local', collection: 'oplog.rs' }, actions: ['collStats'] },
  ],
};

/**
 * Initiates the replica set and creates Moult's users. It uses MongoDB's localhost exception, which ends with the first user. Every step is
 * skipped if it is done, so an interrupted call can be repeated.
 */
export async function initialize(connection: ClusterConnection, layout: ClusterLayout): Promise<void> {
  const members = layout.nodes.map(({ name }) => memberOf(connection, name, 'anonymous'));
  const replies = await Promise.all(members.map((member) => member.run(hello)));
  // Safety rule: never initiate a second replica set if any member already belongs to one.
  if (replies.every(({ setName }) => setName === undefined))
    await members[0]?.run({ send: { replSetInitiate: configurationOf(layout) }, reply: acknowledged });
  const admin = await connectToPrimary(connection, 'admin');
  try {
    await admin.run(hello);
  } catch (error) {
    if (!hasCode(error, codes.authenticationFailed)) throw error;
    await createUser(connection, memberOf(connection, admin.node, 'anonymous'), 'admin');
  }
  // Create the user `moult` last, because the members count as healthy as soon as it can log in.
  for (const user of ['moult-finalize', 'moult'] as const) await createUser(connection, admin, user);
}

/** Creates one of Moult's users and its role, unless they exist. */
export async function createUser(
  connection: ClusterConnection,
  primary: MongoMember,
  user: User,
): Promise<void> {
  if (user !== 'admin') await create(primary, { createRole: user, privileges: privileges[user], roles: [] });
  await create(primary, {
    createUser: user,
    pwd: await readSecret(connection, secretNames.password(user)),
    roles: [user === 'admin' ? 'root' : user],
    mechanisms: ['SCRAM-SHA-256'],
  });
}

function configurationOf({ cluster: name, nodes }: ClusterLayout): Document {
  return {
    _id: name,
    members: nodes.map((node, _id) => ({
      _id,
      host: `${node.serviceAddress}:${String(port)}`,
      tags: { [nodeTag]: node.name },
    })),
    settings: { electionTimeoutMillis: electionTimeoutMs },
  };
}

async function create(primary: MongoMember, command: Document): Promise<void> {
  try {
    await primary.run({ send: { ...command, writeConcern: majority }, reply: acknowledged });
  } catch (error) {
    if (!hasCode(error, codes.roleExists) && !hasCode(error, codes.userExists)) throw error;
  }
}
