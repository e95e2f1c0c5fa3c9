import { etcdRebuild, etcdResize } from '@moult/etcd-probe/internal';
import { runOnNode } from '@moult/member-probe/internal';
import type { Rebuild, Resize } from '@moult/service';
import { editConfigFunction } from './node-files.js';

/**
 * Empties a member's data, so that Patroni clones it from the primary. The file `major` records which of the image's PostgreSQL versions the
 * cluster runs.
 */
export const rebuild: Rebuild = {
  ...etcdRebuild,
  clear: [...etcdRebuild.clear, 'postgres'],
  copy: ['postgres/major'],
};

/**
 * Changes the members of Patroni's etcd. Patroni does the rest: it clones a new standby, manages the replication slots, and picks another
 * synchronous standby before it stops one.
 */
export const resize: Resize = {
  ...etcdResize,
  clients: 'Clients need the new connection string, because any member can become the primary.',
  files: rebuild,
  // Patroni discovers etcd's members, but the index rebuilder reads them from this file, and would wait for a removed one forever.
  finish: async (connection, { nodes }) => {
    const hosts = JSON.stringify(nodes.map(({ serviceAddress }) => `${serviceAddress}:2379`));
    const script = `${editConfigFunction}
echo '${hosts}' | edit_config '.etcd3.hosts = $given'
! systemctl is-active -q postgres-indexes.service || systemctl restart --no-block postgres-indexes.service`;
    await Promise.all(nodes.map(({ name }) => runOnNode(connection, name, script, 10_000)));
  },
};
