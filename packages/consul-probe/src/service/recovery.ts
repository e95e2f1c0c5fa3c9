import { createHash } from 'node:crypto';
import type { LoadInput, LogPosition, PositionContext, VolumeSource } from '@moult/service';
import { z } from 'zod';
import { asConsul } from './as-consul.js';

/** Prints the agent's Raft statistics. Without a leader, the agent accepts only its own recovery token. */
const statisticsScript = `{ [ ! -s /run/consul/recovery-token ] || printf 'header = "X-Consul-Token: %s"\\n' "$(cat /run/consul/recovery-token)"; } |
  curl -sSf -m 10 -K - http://127.0.0.1:8500/v1/agent/self | jq -cen input.Stats.raft`;

const count = z.coerce.number().int();
const statistics = z.object({
  last_log_term: count,
  last_log_index: count,
  last_snapshot_term: count,
  last_snapshot_index: count,
});

/** Reads the term and index of a server's last Raft entry, which is in a snapshot if its log is empty. */
export async function readPosition({ run }: PositionContext): Promise<LogPosition> {
  const raft = statistics.parse(JSON.parse(await run(statisticsScript)));
  return [
    Math.max(raft.last_log_term, raft.last_snapshot_term),
    Math.max(raft.last_log_index, raft.last_snapshot_index),
  ];
}

/**
 * Starts every server from a copy of one server's Raft log, with a `peers.json` that commits all of its entries:
 * https://developer.hashicorp.com/consul/tutorials/operate-consul/recovery-outage
 */
export const fromVolume: VolumeSource = {
  verify: (source) =>
    `${refuseLinks(source)}
[ -s ${source}/consul/raft/raft.db ] || [ -d ${source}/consul/raft/wal ] || { echo 'the snapshot has no Raft log' >&2; exit 1; }`,
  warning:
    "This snapshot brings back its own service mesh CA. If the cluster's CA has been replaced since, restart all client agents and mesh proxies after the restore, and rotate a CA that may have leaked with renew-certificates --mesh-ca.",
  loader: { kind: 'offline', directory: 'consul', script: buildLoadScript },
};

/** Safety rule: root copies these folders of the read-only snapshot, so they must not lead elsewhere. */
function refuseLinks(source: string): string {
  return `for name in raft serf; do
  [ ! -L ${source}/consul/$name ] || { echo "consul/$name in the snapshot is a link" >&2; exit 1; }
done`;
}

/**
 * The servers get new node IDs, so that a former server has no vote. Without the file `bootstrapped`, they join each other's gossip pool at
 * their start; otherwise the first leader would remove the others from Raft as unknown.
 */
function buildLoadScript({ cluster, node, restore, source, volume, survivor }: LoadInput): string {
  const deriveId = (name: string): string =>
    createHash('sha256')
      .update(`${restore} ${name}`)
      .digest('hex')
      .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
  const peers = cluster.nodes.map(({ name, serviceAddress }) => ({
    id: deriveId(name),
    address: `${serviceAddress}:8300`,
  }));
  // Safety rule: only a survivor has the agents' gossip keys. An older snapshot's may have been rotated, and Consul prefers them to SSM's.
  const copyKeyrings = `for keyring in ${source}/consul/serf/*.keyring; do [ ! -e "$keyring" ] || cp -a "$keyring" $copy/serf; done`;
  return `${refuseLinks(source)}
copy=${volume}/consul.restored
rm -rf $copy ${volume}/bootstrapped
mkdir -p $copy/serf
cp -a ${source}/consul/raft $copy/raft
${survivor === undefined ? '' : copyKeyrings}
printf %s ${deriveId(node)} >$copy/node-id
chown -R consul: $copy
echo '${JSON.stringify(peers)}' | ${asConsul} tee $copy/raft/peers.json >/dev/null
mv -T $copy ${volume}/consul`;
}
