import type { ClientSupport } from '@moult/service';
import { port, secretNames, uriVariable } from '../client/connect.js';

/** Gives the user one connection string per member, because a client cannot discover the other members through a tunnel. */
export const client: ClientSupport = {
  port,
  addresses: 'leader',
  settings: (addresses, secrets, folder = '.') => {
    const login = `admin:${secrets.get(secretNames.password('admin')) ?? ''}`;
    const options = `directConnection=true&authSource=admin&tls=true&tlsCAFile=${encodeURIComponent(`${folder}/ca.pem`)}`;
    const uris = addresses.map(
      (address, position) => [uriVariable(position), `mongodb://${login}@${address}/?${options}`] as const,
    );
    return {
      variables: Object.fromEntries(uris.map(([name]) => [name, { file: name, as: 'text' }])),
      files: { ...Object.fromEntries(uris), 'ca.pem': secrets.get(secretNames.ca) ?? '' },
    };
  },
  // The example reads the connection string from the environment, which keeps the password out of the process list.
  example: `mongosh --nodb --shell --eval 'db = connect(process.env.MONGODB_URI)'`,
  served: {
    port,
    authority: secretNames.ca,
    buildConnectionString: (addresses, cluster) =>
      `mongodb://${addresses.join(',')}/?replicaSet=${cluster}&tls=true&tlsCAFile=ca.pem`,
  },
};
