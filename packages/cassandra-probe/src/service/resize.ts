import { runOnNode } from '@moult/member-probe/internal';
import { createCertificateResize, deleteOtherNodeSecrets } from '@moult/member-probe/internal/certificates';
import type { Resize } from '@moult/service';
import { buildOnceScript, scriptMs } from '../node/scripts.js';
import { addNode, readState, rebuild } from './rebuild.js';
import { initialSize, storeRing } from './secrets.js';

const certificates = createCertificateResize(['server']);

/** Adds nodes by streaming. A node owns no range, and answers no read, until it has all its data. It then joins by itself. */
export const resize: Resize = {
  clients: 'Drivers discover the new nodes, and their contact points stay valid.',
  check: async (stores, layout, to) => {
    if (to < layout.nodes.length)
      return [
        'Moult cannot shrink Cassandra: the remaining nodes would have to take over the data of the removed ones, and Moult does not decommission nodes.',
      ];
    if (to % 3 !== 0)
      return [
        'Cassandra grows by one node per rack, so nodes must be a multiple of 3: each rack holds a full copy of the data.',
      ];
    return certificates.check(stores, layout, to);
  },
  fitSecrets: async (stores, change) => {
    const initial = await initialSize.read(stores.nodes);
    if (initial === undefined) throw new Error(`the secrets below ${stores.nodes.path} are incomplete`);
    await certificates.fitSecrets(stores, change);
    await storeRing(stores.nodes, change.layout, { from: change.from, initial });
    await deleteOtherNodeSecrets(stores.nodes, ['ring'], change.layout.nodes);
  },
  files: rebuild,
  add: addNode,
  remove: async (context) => {
    const { connection, node } = context;
    const state = await readState(context);
    const script = `systemctl ${state === 'joined' ? 'start' : 'stop'} --no-block cassandra.service`;
    // The node may have no instance, so only its peers' view decides.
    await runOnNode(connection, node.name, script, scriptMs).catch(() => null);
    if (state === 'joined')
      throw new Error(`${node.name} has joined the ring, and cannot be removed: resume the resize`);
    if (state === 'joining') throw new Error(`${node.name} is still in gossip`);
  },
  // Cleanup rewrites SSTables, so the nodes take turns. The newest node has given up no range.
  finish: async (connection, { nodes }) => {
    for (const { name } of nodes.slice(0, -1))
      await runOnNode(
        connection,
        name,
        buildOnceScript('cleanup', '--jobs 1', String(nodes.length)),
        scriptMs,
      );
  },
};
