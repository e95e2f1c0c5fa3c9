import type { ClusterConnection } from '@moult/service';
import { z } from 'zod';
import { acknowledged, majority } from '../client/member.js';
import { connectToPrimary } from '../client/primary.js';

const role = { role: 'moultMetrics', db: 'admin' } as const;

/** Safety rule: no privilege reads a document. The built-in role `clusterMonitor` reads the oplog, which has every recent write. */
const privileges = [
  {
    resource: { cluster: true },
    actions: [
      'connPoolStats',
      'getCmdLineOpts',
      'getParameter',
      'hostInfo',
      'listDatabases',
      'replSetGetConfig',
      'replSetGetStatus',
      'serverStatus',
      'top',
    ],
  },
  {
    resource: { db: '', collection: '' },
    actions: ['collStats', 'dbStats', 'indexStats', 'listCollections'],
  },
  { resource: { db: 'local', collection: 'oplog.rs' }, actions: ['collStats'] },
];

const rolesReply = z.object({ roles: z.array(z.unknown()) });

/** Creates the role of monitoring logins unless it exists, and returns it. */
export async function ensureMonitoringRole(connection: ClusterConnection): Promise<typeof role> {
  const admin = await connectToPrimary(connection, 'admin');
  const { roles } = await admin.run({ send: { rolesInfo: role.role }, reply: rolesReply });
  const send = { createRole: role.role, privileges, roles: [], writeConcern: majority };
  if (roles.length === 0) await admin.run({ send, reply: acknowledged });
  return role;
}
