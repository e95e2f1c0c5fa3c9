import { runOnNode } from '@moult/member-probe/internal';
import type { OnlyCopy, Rebuild, RebuildContext } from '@moult/service';
import { memberOf, createNodeNamer } from '../client/connect.js';
import { readFacts, readIdentity } from '../client/facts.js';
import { isInRing, readRing } from '../client/ring.js';
import { buildLostHintsScript, buildNewLedgerScript, scheduleMarker } from '../data-repair/install.js';
import { listUnreplicatedKeyspaces } from '../driver/placement.js';
import { buildOnceScript, dropIns, scriptMs, volumePath } from '../node/scripts.js';

/** The directory on the data volume that a node streams into. */
export const streamDirectory = 'cassandra.streamed';

/** The deadline of a query (ms). A peer that hangs must not use up the 15 s of an operation. */
const peerMs = 10_000;

const program = '/usr/lib/moult/cassandra-rebuild';

/** The drop-in that runs {@link rebuildProgram} in place of the server. Its name sorts after `settings.conf`, whose commands it resets. */
export const rebuildDropIn: string = [dropIns, 'zz-rebuild.conf'].join('/');

/**
 * Replaces the node at its own address or bootstraps a new one, and then restarts the ordinary service. It needs no operator, and resumes
 * after a crash. Its arguments are the seeds and the mode.
 *
 * Safety rules: write survey mode keeps the node out of all reads until it is repaired, because streaming copies each range from one
 * replica, which may lack a quorum write. The data directory stays empty until then, so that no other instance starts on partial data.
 */
export const rebuildProgram: string = String.raw`set -eu
umask 027
. /usr/lib/moult/metadata.sh
. /usr/lib/moult/service.sh
. /usr/lib/moult/ahead.sh
streamed=$cassandra_volume/${streamDirectory}
log=$cassandra_run/rebuild.log

configure() {
  await_imds moult:node
  node=$(required node)
  address=$(cat /run/moult/service-address)
  install -d -m 750 -g cassandra "$cassandra_run"
  install -d -m 700 -o cassandra -g cassandra "$streamed"
  rm -rf "$cassandra_run/secrets"
  take_secrets "$cassandra_run/secrets"
  write_config "$node" "$address" "$streamed"
  [ ! -x /usr/lib/moult/apply-settings ] || /usr/lib/moult/apply-settings
  # A node that finds itself among its seeds streams nothing.
  config=$(jq --arg seeds "$1" '.auto_bootstrap = true | .start_native_transport = false | .seed_provider[0].parameters[0].seeds = $seeds' "$cassandra_run/cassandra.yaml")
  printf '%s\n' "$config" >"$cassandra_run/cassandra.yaml"
  # Only the log tells when streaming has ended, so it must not depend on the user's logging configuration.
  install -m 600 -o cassandra /dev/null "$log"
  encoder='<encoder><pattern>%level %logger{0}: %msg%n</pattern></encoder>'
  echo "<configuration><appender name='out' class='ch.qos.logback.core.ConsoleAppender'>$encoder</appender>
    <appender name='file' class='ch.qos.logback.core.FileAppender'><file>$log</file>$encoder</appender>
    <logger name='org.apache.cassandra.service.StorageService'><appender-ref ref='file'/></logger>
    <root level='INFO'><appender-ref ref='out'/></root></configuration>" >"$cassandra_run/rebuild.xml"
  chmod 644 "$cassandra_run/rebuild.xml"
}

if ! has_data; then
  configure "$1"
  options="-Dcassandra.write_survey=true -Dcassandra.reset_bootstrap_progress=false"
  [ "$2" = bootstrap ] || options="$options -Dcassandra.replace_address_first_boot=$address"
  _JAVA_OPTIONS="$options -Dcassandra.storagedir=$streamed -Dlogback.configurationFile=$cassandra_run/rebuild.xml" \
    setpriv --reuid cassandra --regid cassandra --init-groups --no-new-privs /usr/lib/moult/cassandra-run &
  server=$!
  until grep -q 'but write survey mode is active' "$log"; do
    kill -0 $server || die 'Cassandra has exited while streaming'
    ! grep -q 'Some data streaming failed' "$log" || die 'streaming has failed'
    sleep 1
  done
  # A bootstrapping node has no ranges to repair yet.
  [ "$2" = bootstrap ] || nodetool repair --full || die 'the repair has failed'
  nodetool join
  # Peers refuse to repair with a new node until gossip has told them of its ranges.
  [ "$2" != bootstrap ] || sleep 5
  # After max_hint_window, nothing else brings the writes that have arrived since the first repair began.
  nodetool repair --full || die 'the second repair has failed'
  nodetool drain
  kill $server
  wait $server || :
  ${buildNewLedgerScript('$streamed')}
  [ "$2" = bootstrap ] || ${buildLostHintsScript('$streamed')}
  mv -T "$streamed" "$cassandra_volume/cassandra"
  sync -f "$cassandra_volume"
fi
rm -f ${rebuildDropIn}
systemctl daemon-reload
systemctl restart --no-block cassandra.service`;

/**
 * Makes a peer treat an address as a seed until its next restart. Peers send no other gossip to a node whose replacement has begun, so a
 * second attempt would never learn the ring (CASSANDRA-19580).
 */
function buildInviteScript(address: string): string {
  return `file=/run/cassandra/cassandra.yaml
config=$(jq '.seed_provider[0].parameters[0].seeds |= (split(",") + ["${address}"] | unique | join(","))' $file)
printf '%s\\n' "$config" >$file
systemd-run -q --collect nodetool reloadseeds`;
}

/** Rebuilds a node from the other replicas. The program is sent over SSH, so that it also works with older images. */
export const rebuild: Rebuild = {
  needs: 'quorum',
  listOnlyCopies,
  // The replacement takes over the host id and the tokens, and with them the hints that its peers hold.
  remove: () => Promise.resolve(),
  clear: ['cassandra', streamDirectory],
  create: ['founded', 'version'],
  copy: [scheduleMarker],
  add: addNode,
};

/** Safety rule: every peer that responds is queried, because one of them may not know a new keyspace yet. */
async function listOnlyCopies({ connection, node }: RebuildContext): Promise<readonly OnlyCopy[]> {
  const [nameOf, limits] = [await createNodeNamer(connection), { deadlineMs: peerMs }];
  const replies = await Promise.allSettled(
    connection.nodes.map(async (name) => {
      const peer = memberOf(connection, name);
      return readRing(peer, await readIdentity(peer, nameOf, limits), nameOf, limits);
    }),
  );
  const rings = replies.flatMap((reply) => (reply.status === 'fulfilled' ? reply.value : []));
  if (rings.length === 0) throw new Error(`no peer of ${node.name} reports the ring`);
  const keyspaces = new Set(rings.flatMap((ring) => listUnreplicatedKeyspaces(ring, node.name)));
  return [...keyspaces].toSorted().map((name) => ({ name, what: `a part of the keyspace ${name}` }));
}

/** Prepares an empty node to replace itself if it is in the ring, and else to bootstrap. A rebuild and a resize can each meet both cases. */
export async function addNode(context: RebuildContext): Promise<void> {
  const { connection, node } = context;
  if ((await readState(context)) === 'joined') return installProgram(context, 'replace');
  // Safety rule: while every node is a replica, Cassandra streams from any of them, which may lack a quorum write.
  if (connection.nodes.length <= 3) {
    // Each attempt has a new file system, so the repair of an aborted one does not count.
    const attempt = await runOnNode(connection, node.name, `stat -f -c %i ${volumePath}`, scriptMs);
    const repair = buildOnceScript('repair', '--full', attempt);
    await runOnNode(connection, connection.nodes[0] ?? '', repair, scriptMs);
  }
  return installProgram(context, 'bootstrap');
}

/** How far a node has got according to any peer. Safety rule: it counts as outside the ring only if most peers have responded. */
export async function readState({
  connection,
  node,
}: RebuildContext): Promise<'absent' | 'joined' | 'joining'> {
  const [nameOf, limits] = [await createNodeNamer(connection), { deadlineMs: peerMs }];
  const replies = await Promise.allSettled(
    connection.nodes.map(async (name) => {
      const peer = memberOf(connection, name);
      const facts = await readFacts(peer, nameOf, limits);
      if (isInRing(await readRing(peer, facts, nameOf, limits), node.name)) return 'joined';
      return facts.statuses.has(node.name) ? 'joining' : 'absent';
    }),
  );
  const states = replies.flatMap((reply) => (reply.status === 'fulfilled' ? reply.value : []));
  if (states.includes('joined')) return 'joined';
  if (2 * states.length <= replies.length) throw new Error(`too few peers of ${node.name} respond`);
  return states.includes('joining') ? 'joining' : 'absent';
}

/** Makes the next start of the node's service run {@link rebuildProgram}. */
async function installProgram(
  { connection, node }: RebuildContext,
  mode: 'bootstrap' | 'replace',
): Promise<void> {
  const invite = mode === 'replace' ? buildInviteScript(node.serviceAddress) : '';
  const seeds = await Promise.all(
    connection.nodes
      .slice(0, 2)
      .map((peer) => runOnNode(connection, peer, `${invite}\ncat /run/moult/service-address`)),
  );
  const install = `mountpoint -q ${volumePath}
cat >${program} <<'PROGRAM'
${rebuildProgram}
PROGRAM
mkdir -p ${dropIns}
printf '%s\\n' '[Service]' ExecStartPre= ExecStartPre=-+/usr/lib/moult/tune-kernel ExecStart= 'ExecStart=+/bin/sh ${program} ${seeds.join(',')} ${mode}' >${rebuildDropIn}
sync -f /etc
systemctl daemon-reload`;
  await runOnNode(connection, node.name, install);
}
