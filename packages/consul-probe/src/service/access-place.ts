import type { AccessContext } from '@moult/service';
import { connectToConsul, openConsulTransport } from '../access/consul-api.js';
import type { ConsulAccessPlace } from '../access/demand-token.js';
import { consulAcl } from '../client/acl.js';

/** Adapts an access context for Consul's access functions. */
export function placeOf({ description, reach, secrets, operators }: AccessContext): ConsulAccessPlace {
  return {
    servers: description.nodes.map(({ name }) => name),
    acl: async (server, token) =>
      consulAcl(await openConsulTransport(reach, server), token === undefined ? {} : { token }),
    version: async (server) => (await (await connectToConsul(reach, server)).agentSelf()).version,
    secrets,
    operators,
  };
}
