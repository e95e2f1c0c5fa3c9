import { etcdService as etcd } from '@moult/etcd-probe/internal';
import { createAuthorityRotation } from '@moult/member-probe/internal/certificates';
import type { Rotation } from '@moult/service';

/** Rotates the certificates that PostgreSQL, Patroni and their etcd share, in the same stages as for an etcd cluster. */
export const postgresRenewal: Rotation = createAuthorityRotation(
  'PostgreSQL gets new certificates and certificate authorities (CAs).',
  async (secrets, step, { description: { nodes }, now, operators }) =>
    etcd.renewal.write(secrets, step, {
      nodes,
      now,
      keys: { nodes: secrets, operators: await operators?.() },
    }),
);
