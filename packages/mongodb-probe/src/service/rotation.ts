import { resolveTlsRoute } from '@moult/member-probe/internal';
import { createExpirySupport, createServerRotation } from '@moult/member-probe/internal/certificates';
import type { AccessContext, CertificateSupport, PasswordRotation, Rotation } from '@moult/service';
import { port, secretNames, type User, users } from '../client/connect.js';
import { acknowledged, majority, MongoMember } from '../client/member.js';
import { findPrimary } from '../client/primary.js';
import { generateKey } from './secrets.js';

/** Rotates the certificates and the key file, in which a YAML list holds two keys. */
export const rotation: Rotation = createServerRotation('mongodb', [
  {
    name: secretNames.keyFile,
    generate: generateKey,
    merge: (keys) => keys.map((key) => (keys.length === 1 ? key : `- ${key}\n`)).join(''),
  },
]);

/** Replaces expired certificates. */
export const certificates: CertificateSupport = createExpirySupport(rotation, 'mongodb');

/** Rotates the passwords of Moult's users. */
export const passwords: PasswordRotation = {
  names: users.map(secretNames.password),
  change: async (context) => {
    const primary = await findPrimary(await createInternalClients(context));
    for (const user of users) {
      const name = secretNames.password(user);
      await setPassword(primary, user, context.next(name));
      await context.secrets.replace(name, context.next(name));
    }
  },
};

/** Changes a user's password on a majority of the members. */
export async function setPassword(primary: MongoMember, user: User, pwd: string): Promise<void> {
  const send = { updateUser: user, pwd, mechanisms: ['SCRAM-SHA-256'], writeConcern: majority };
  await primary.run({ send, reply: acknowledged });
}

/** Creates clients that log in with the replica set's key file, as members do, and so work whichever passwords the data has. */
export async function createInternalClients({
  reach,
  secrets,
}: AccessContext): Promise<readonly MongoMember[]> {
  const file = (await secrets.read([secretNames.keyFile])).get(secretNames.keyFile) ?? '';
  // During a rotation the file lists two keys, and all members accept the first.
  const password =
    file
      .replaceAll(/\s/g, '')
      .split('-')
      .find((key) => key !== '') ?? '';
  const login = { username: '__system', password, source: 'local' };
  return reach.nodes.map(
    (node) =>
      new MongoMember({
        node,
        route: async () => resolveTlsRoute(reach, { node, port }, await reach.forward(node, port)),
        login: () => Promise.resolve(login),
      }),
  );
}
