import { quoteForShell } from '@moult/member-probe/internal';
import { asCassandra, volumePath } from '../node/scripts.js';
import { ledgerName, programBody } from './program.js';

/** The template of the units that run the program. An instance's name is the program's argument. */
export const unitTemplate = 'moult-data-repair@';

/** The marker file on a data volume that switches the node's schedule on. It outlasts a restore, and a rebuild copies it. */
export const scheduleMarker = 'data-repair-schedule';

/** Where the member of an adopted cluster runs. */
interface AdoptedSite {
  readonly unit: string;
  /** The first of `data_file_directories`. The ledger is beside it. */
  readonly dataDirectory: string;
}

/** Where a node's member runs. */
export interface MemberSite {
  /** Absent in a cluster that Moult has created. */
  readonly adopted?: AdoptedSite;
}

/** The input of {@link buildAttendScript}. */
export interface Attendance extends MemberSite {
  /** How long a node can be out and still get every missed write as a hint. */
  readonly windowSeconds: number;
  /** The node's index among `nodes` nodes, which decides its turn in the schedule. */
  readonly place: number;
  readonly nodes: number;
  /** Whether a node without a ledger counts as complete, because it has been serving since before this run. */
  readonly wasServing: boolean;
}

/** The oldest systemd that has every feature of the units. An adopted node with an older one keeps no ledger. */
const oldestSystemd = 239;

/**
 * Safety rule: the member's user comes from its unit, and never from its files, which that user could replace with links to root's. An
 * init script changes the user itself, so its unit has the user of its processes.
 */
function buildAdoptedVariables({ unit, dataDirectory }: AdoptedSite): string {
  return `[ "$(systemctl --version | awk 'NR == 1 { print $2 }')" -ge ${String(oldestSystemd)} ] && command -v setpriv >/dev/null || exit 0
unit=${quoteForShell(`${unit}.service`)}
data=$(readlink -f ${quoteForShell(dataDirectory)})
owner=$(systemctl show --value -p User "$unit")
[ -n "$owner" ] || owner=$(grep -lsF "/$unit" /proc/[0-9]*/cgroup | sed 's/cgroup$/status/' | xargs -r grep -hs ^Uid: | cut -f 2 | sort -n | tail -n 1)
group=$(id -g "$owner")`;
}

const ownVariables = `unit=cassandra.service data=${volumePath}/cassandra/data owner=cassandra group=cassandra`;

/** The start of a script for root. Safety rule: root opens nothing in the service's folders, so `as_owner` does. */
export function buildPrelude({ adopted }: MemberSite): string {
  return `export LC_ALL=C TZ=UTC
${adopted === undefined ? ownVariables : buildAdoptedVariables(adopted)}
storage=$(dirname "$data")
ledger=$storage/${ledgerName}
show() { systemctl show --value -p "$1" "$unit"; }
as_owner() { setsid -w setpriv --reuid="$owner" --regid="$group" --clear-groups --no-new-privs env -i -C / PATH="$PATH" "$@"; }`;
}

function buildTimer(seconds: number): string {
  return `[Timer]
OnActiveSec=${String(seconds)}
OnUnitInactiveSec=${String(seconds)}
AccuracySec=1
[Install]
WantedBy=timers.target`;
}

/**
 * Writes the program and its units. It is sent over SSH, so that it works with every image. In an adopted cluster, the files last only until
 * the next reboot, and the root volume stays unchanged.
 */
function buildInstallScript({ adopted, windowSeconds, place, nodes }: Attendance): string {
  const isAdopted = adopted !== undefined;
  const [folder, units] = isAdopted
    ? ['/run/moult-data-repair', '/run/systemd/system']
    : ['/usr/lib/moult', '/etc/systemd/system'];
  const program = `${folder}/cassandra-data-repair`;
  const timers = `${unitTemplate}observe.timer ${unitTemplate}repair.timer`;
  return String.raw`umask 022
mkdir -p ${folder} "${units}/$unit.d"
changed=
write() {
  cat >"$1.new"
  if cmp -s "$1.new" "$1"; then rm "$1.new"; else mv "$1.new" "$1" && changed="$changed $1"; fi
}
assign() { printf "%s='%s'\n" "$1" "$(printf %s "$2" | sed "s/'/'\\\\''/g")"; }
header=$(
  assign unit "$unit"
  assign storage "$storage"
  assign nodetool "$(command -v nodetool || echo nodetool)"
  assign schedule ${isAdopted ? "''" : `${volumePath}/${scheduleMarker}`}
)
{
  printf '%s\n' "$header" 'window=${String(windowSeconds)} place=${String(place)} nodes=${String(nodes)}'
  cat <<'PROGRAM'
${programBody}
PROGRAM
} | write ${program}
write ${units}/${unitTemplate}.service <<UNIT
[Unit]
Description=Data repair of Cassandra (%i)
StartLimitIntervalSec=0
[Service]
Type=oneshot
User=$owner
Group=$group
NoNewPrivileges=yes
LogLevelMax=notice
SyslogLevel=notice
ExecStart=/bin/sh ${program} %i
UNIT
write ${units}/${unitTemplate}observe.timer <<UNIT
${buildTimer(10)}
UNIT
write ${units}/${unitTemplate}repair.timer <<UNIT
${buildTimer(15)}
UNIT
write "${units}/$unit.d/moult-data-repair.conf" <<UNIT
[Service]
ExecStopPost=-+setpriv --reuid=$owner --regid=$group --clear-groups --no-new-privs /bin/sh ${program} stopped
UNIT
if [ -n "$changed" ] || ! systemctl -q is-active ${unitTemplate}repair.timer; then
  systemctl -q ${isAdopted ? '--runtime ' : ''}enable ${timers}
  systemctl start ${timers}
  sync -f ${units}
fi`;
}

/**
 * Creates a missing ledger. The node counts as complete if its data is as new as its process. One that was serving does too, unless it has
 * crashed or run out of space. The same holds for an adopted node whose timers a reboot has removed.
 */
function buildLedgerScript({ wasServing, adopted }: Attendance): string {
  return String.raw`is_new() { [ "$(as_owner stat -c %W "$data/system")" -ge "$(date -d "$(show ActiveEnterTimestamp)" +%s)" ]; }
has_no_fault() {
  [ "$(show NRestarts)" = 0 ] &&
    ! timeout 10 journalctl -q -o cat -n 20000 "_SYSTEMD_INVOCATION_ID=$(show InvocationID)" | grep -qa 'No space left on device'
}
if ! as_owner test -d "$ledger"; then
  mkdir "$ledger.new" 2>/dev/null || :
  chown -h "$owner:$group" "$ledger.new"
  if is_new || { ${String(wasServing)} && has_no_fault; }; then as_owner touch "$ledger.new/alive"; fi
  mv -T "$ledger.new" "$ledger"
elif ${String(wasServing && adopted !== undefined)} && ! systemctl -q is-active ${unitTemplate}observe.timer && has_no_fault; then
  as_owner touch "$ledger/alive"
fi`;
}

/** A script that installs the program, records the member's current start, and pauses the schedule. Idempotent. Pure. */
export function buildAttendScript(attendance: Attendance): string {
  return `${buildPrelude(attendance)}
${buildLedgerScript(attendance)}
as_owner touch "$ledger/paused"
${buildInstallScript(attendance)}
systemctl start ${unitTemplate}observe.service
systemctl start ${unitTemplate}serving.service`;
}

/** A script that gives the new data in a storage directory its ledger. It then owes no data repair. */
export function buildNewLedgerScript(storage: string): string {
  return `${asCassandra} sh -euc 'mkdir -p "$1" && touch "$1/alive"' sh "${storage}/${ledgerName}"`;
}

/** A script that records in a new ledger that the node's hints are lost. It is unknown since when, so the default hint window counts. */
export function buildLostHintsScript(storage: string): string {
  const mark = 'touch -d "3 hours ago" "$1/crashed" && touch "$1/recovered"';
  return `${asCassandra} sh -euc '${mark}' sh "${storage}/${ledgerName}"`;
}
