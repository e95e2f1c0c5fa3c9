import { runOnNode } from '@moult/member-probe/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type BackupSupport, type ClusterConnection, CommandFailed, type LoadInput } from '@moult/service';
import { attendNode } from '../data-repair/attend.js';
import { buildNewLedgerScript } from '../data-repair/install.js';
import { grantPrefix } from './access.js';
import { buildDropScript, digests } from '../node/digests.js';
import { asCassandra, buildTaskScript, dropIns, givenUp, volumePath } from '../node/scripts.js';
import { rebuildDropIn, streamDirectory } from './rebuild.js';
import { adminPassword, passwordHistory, resetPasswords } from './rotation.js';
import { listNeighbours, listReplicaSets } from './ring-place.js';
import { initialSize } from './secrets.js';

/** The deadline (ms) for flushing all memtables, which can hold several GiB. */
const flushMs = 600_000;

const closedDropIn = `${dropIns}/zz-restore.conf`;

/** Marker files in the data directory: the node lacks whole tables, or it may lack writes that only other replicas had at the backup. */
type Marker = 'empty' | 'unrepaired';

/** In a recovery, the source holds another node's ranges, unless the survivor itself has lost its volume since. */
function needsOnlySchema({ node, survivor = node }: LoadInput): boolean {
  return survivor !== node;
}

/**
 * Safety rule: a node loses the identity and the peers of its source, so that a copy never contacts the original cluster. The commit log
 * would bring them back, and holds no write from before the flush.
 */
function buildLoadScript(input: LoadInput): string {
  const { damaged = [] } = input;
  const markers: readonly Marker[] = needsOnlySchema(input)
    ? ['empty']
    : ['unrepaired', ...(damaged.length > 0 ? (['empty'] as const) : [])];
  return `cd ${input.volume}
rm -rf ${streamDirectory} ${rebuildDropIn} version log-of-5.0
[ ! -L cassandra.restored ] || { echo 'the data directory in the snapshot is a link' >&2; exit 1; }
chown -R cassandra: cassandra.restored
${asCassandra} sh -euc 'rm -rf "$1"/local-* "$1"/peer* "$1"/repairs-*' sh "$PWD/cassandra.restored/system"
${buildDropScript('$PWD/cassandra.restored', damaged)}
mkdir -p cassandra/data
touch ${markers.map((marker) => `cassandra/${marker}`).join(' ')}
mv -T cassandra.restored cassandra/data${needsOnlySchema(input) ? '/system_schema' : ''}
chown -R cassandra: cassandra
${asCassandra} mkdir -p "$PWD/cassandra/data/system"
${buildNewLedgerScript('$PWD/cassandra')}`;
}

/**
 * Safety rule: clients stay out until the ring is complete, because a node that knows only a part of it would send their requests to the
 * wrong replicas. In a recovery, the survivors remember other host ids at the lost nodes' addresses, so that check is turned off.
 */
const closeScript = `mkdir -p ${dropIns}
cat >${closedDropIn} <<'UNIT'
[Service]
Environment="_JAVA_OPTIONS=-Dcassandra.start_native_transport=false -Dcassandra.allow_unsafe_join=true"
UNIT
chmod 755 ${dropIns}
chmod 644 ${closedDropIn}
systemctl daemon-reload`;

/** The file with the streaming limits that the running server had. A restart resets them, so it belongs to one start. */
const savedLimits = '/run/cassandra/limits-$(systemctl show --value -p InvocationID cassandra.service)';

/**
 * Lifts a closed node's limits for streaming parts of SSTables (`-m`) and entire ones (`-e`). Their default of 24 MiB/s protects clients,
 * and would only prolong the downtime. `nodetool` sets whole MiB/s, and 0 is unlimited.
 */
const unthrottleScript = `[ -e ${closedDropIn} ] || exit 0
limits=${savedLimits}
[ ! -e "$limits.lifted" ] || exit 0
if [ ! -e "$limits" ]; then
  for kind in -m -e; do
    current=$(nodetool getstreamthroughput $kind)
    echo "$current" | awk -F ': ' -v kind=$kind '/throughput: / { print kind, int($2 + 0.999) }'
  done >"$limits.new"
  mv "$limits.new" "$limits"
fi
while read -r kind _; do nodetool setstreamthroughput "$kind" 0 </dev/null; done <"$limits"
: >"$limits.lifted"`;

const openScript = `[ -e ${closedDropIn} ] || exit 0
limits=${savedLimits}
if [ -e "$limits" ]; then
  while read -r kind limit; do nodetool setstreamthroughput "$kind" "$limit" </dev/null; done <"$limits"
fi
nodetool enablebinary
rm ${closedDropIn}
systemctl daemon-reload`;

/** A script that fails until a closed node sees all nodes up, with one schema. It remembers a success, because `nodetool` is slow. */
function buildRingScript(nodes: number): string {
  return `[ -e ${closedDropIn} ] || exit 0
seen=/run/cassandra/whole-$(systemctl show --value -p InvocationID cassandra.service)
[ ! -e "$seen" ] || exit 0
[ "$(nodetool status 2>/dev/null | grep -c '^UN ')" = ${String(nodes)} ] || { sleep 5; echo 'it does not see the whole ring yet'; exit 1; }
[ "$(nodetool describecluster | grep -cE '^\\s+[0-9a-f-]{36}: ')" = 1 ] || { echo 'the nodes disagree on the schema'; exit 1; }
: >"$seen"`;
}

/** A script that fails until a marked node is repaired. */
function buildRepairScript(marker: Marker): string {
  const path = `${volumePath}/cassandra/${marker}`;
  // After a restore every node is marked, so their primary ranges cover the ring.
  const repair = `nodetool repair --full${marker === 'empty' ? '' : ' -pr'} && rm ${path}`;
  return `mountpoint -q ${volumePath} || { echo 'the data volume is not mounted'; exit 1; }
[ -e ${path} ] || exit 0
${buildTaskScript('repair', repair)}`;
}

/** Rejects with `CommandFailed`, which halts the restore, if a node's task keeps failing. Any other error is retried. */
async function runInTurn(connection: ClusterConnection, script: string): Promise<void> {
  for (const node of connection.nodes)
    await runOnNode(connection, node, script).catch((error: unknown) => {
      const message = errorMessage(error);
      throw message.includes(givenUp) ? CommandFailed.of('restore-unfinished', 3, message) : error;
    });
}

async function hasEmptyNode(connection: ClusterConnection): Promise<boolean> {
  const script = `[ ! -e ${volumePath}/cassandra/empty ] || echo empty`;
  const outputs = await Promise.all(connection.nodes.map((node) => runOnNode(connection, node, script)));
  return outputs.includes('empty');
}

/** The supported series, oldest first. */
const allSeries = ['4.1', '5.0+cassandra-4', '5.0'];

/** The modes UPGRADING and NONE write the same format. */
function parseSeries(version: string): string {
  return version.replace(/^(\d+\.\d+)\.\d+/, '$1').replace('+upgrading', '');
}

/** Backups of Cassandra as snapshots of every node's volume. */
export const backup: BackupSupport = {
  method: 'volume',
  listReplicaSets,
  listNeighbours,
  initialSize,
  series: parseSeries,
  // The storage compatibility modes protect mixed clusters and rollbacks. Each of them reads the SSTables of 4.1.
  opensOlder: ({ serviceVersion }, version) => {
    const from = allSeries.indexOf(parseSeries(serviceVersion));
    return from >= 0 && from < allSeries.indexOf(parseSeries(version));
  },
  flush: async (connection, node) => {
    await runOnNode(connection, node, 'nodetool flush', flushMs);
  },
  verify: (source) =>
    `[ ! -L ${source}/cassandra/data ] || { echo 'the data directory in the snapshot is a link' >&2; exit 1; }
ls ${source}/cassandra/data/system_schema/tables-*/*-Data.db >/dev/null || { echo 'the snapshot has no schema' >&2; exit 1; }`,
  digests,
  requiresLogin: () => Promise.resolve(true),
  secrets: async ({ operators, secrets }) => {
    const names = (await operators.list()).filter(
      (name) => name.startsWith(grantPrefix) || name === passwordHistory,
    );
    return new Map([
      ['initial-size', String(await initialSize.read(secrets))],
      ...(await operators.read(names)),
      ...(await secrets.read([adminPassword])),
    ]);
  },
  loader: {
    kind: 'offline',
    directory: 'cassandra',
    selectData: (input) => `${input.source}/cassandra/data${needsOnlySchema(input) ? '/system_schema' : ''}`,
    script: buildLoadScript,
  },
  admission: {
    closeScript,
    open: async (context) => {
      const { reach } = context;
      await runInTurn(reach, buildRingScript(reach.nodes.length));
      if (await hasEmptyNode(reach)) await runInTurn(reach, unthrottleScript);
      // Safety rule: two empty replicas could answer a read at QUORUM, so they are filled before any client connects.
      await runInTurn(reach, buildRepairScript('empty'));
      await runInTurn(reach, openScript);
      await resetPasswords(context);
    },
  },
  repairLogins: async ({ reach }) => {
    await runInTurn(reach, buildRepairScript('unrepaired'));
    // A new instance lacks the timers.
    for (const node of reach.nodes) await attendNode(reach, node, { wasServing: true });
  },
};
