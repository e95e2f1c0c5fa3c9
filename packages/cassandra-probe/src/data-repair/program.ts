/** The folder of a node's ledger, in Cassandra's storage directory. A rebuild and a restore delete it with the data. */
export const ledgerName = 'moult-data-repair';

/** How long a pause of the schedule lasts (s). A run renews it, so a killed runner does not leave the schedule paused. */
const pauseSeconds = 300;

/** The tables of one `nodetool repair`. Each call starts a JVM, and a failure repeats all of its tables. */
const batchSize = 10;

/** The functions that keep the ledger. Its entries are empty files and their times, so that a full disk cannot lose one. */
const ledgerFunctions = String.raw`read_time() { stat -c %Y "$ledger/$1" 2>/dev/null || echo 0; }
mark() { touch -d "@$2" "$ledger/$1"; }
show() { systemctl show --value -p "$1" "$unit"; }
has_entry() { [ -n "$(find "$ledger" -maxdepth 1 -name "$1")" ]; }
is_paused() { [ $(($(date +%s) - $(read_time paused))) -le ${String(pauseSeconds)} ]; }
is_full() { df --output=size,avail "$ledger" | awk 'NR == 2 { exit !($2 < 0.02 * $1) }'; }

owe() {
  touch "$ledger/owed-$1"
  rm -f "$ledger/failures"
  sync "$ledger"
}

# Safety rule: a start counts as complete only if the previous one has recorded its drain.
record_start() {
  started=$(date -d "$(show ActiveEnterTimestamp)" +%s)
  alive=$(read_time alive)
  if [ "$alive" = 0 ]; then
    owe unknown
  elif has_entry 'running-*' || [ "$(show NRestarts)" != 0 ]; then
    owe undrained
  fi
  if [ "$alive" = 0 ] || has_entry 'running-*' || [ "$(show NRestarts)" != 0 ]; then
    mark crashed $((alive > 0 ? alive : started - window))
    mark recovered "$started"
  fi
  if [ "$alive" != 0 ] && [ "$alive" -lt "$started" ]; then
    mark left "$alive"
    mark returned "$started"
    # The absence lasts until the node serves, which can be long after its process has started.
    [ -e "$ledger/cut-off" ] || mark cut-off "$alive"
    touch "$ledger/starting"
  fi
  touch "$ledger/$1"
  find "$ledger" -maxdepth 1 -name 'running-*' ! -name "$1" -delete
  sync "$ledger"
}

observe() {
  [ "$(show SubState)" = running ] || [ "$(show SubState)" = exited ] || return 0
  running=running-$(show InvocationID)
  [ -e "$ledger/$running" ] || record_start "$running"
  touch "$ledger/alive"
  ! is_full || owe full-disk
  [ ! -e "$ledger/cut-off" ] || [ $(($(date +%s) - $(read_time cut-off))) -le "$window" ] || owe absence
}

# systemd sets the variables. On SIGTERM Cassandra drains, and Java then exits with 143. Its absence began with the drain.
record_stop() {
  [ "$(printenv SERVICE_RESULT)" = success ] || [ "$(printenv EXIT_STATUS)" = 143 ] || return 0
  [ -e "$ledger/running-$INVOCATION_ID" ] || return 0
  rm "$ledger/running-$INVOCATION_ID"
}`;

/** The functions that run `nodetool repair`. Repairs are full, because incremental ones would disturb a team's own. */
const repairFunctions = String.raw`# A data repair needs every replica, and nodes of different major versions cannot stream to each other.
is_ring_ready() {
  "$nodetool" statusbinary | grep -qx running || return 1
  "$nodetool" describecluster | awk '
    $1 == "Live:" { live = $2 }
    $1 ~ /^(Joining|Moving|Leaving):$/ || /#Down:/ { others += $NF }
    $1 ~ /^[0-9]+\.[0-9]+.*:$/ && !seen[int($1)]++ { majors++ }
    END { exit !(live > 0 && others == 0 && majors == 1) }'
}

# A process that runs is absent all the same while its gossip is off or it sees no peer. Each check starts two JVMs, so it is rare.
check_membership() {
  if [ -e "$ledger/cut-off" ]; then interval=30; elif is_paused; then return 0; else interval=300; fi
  [ $(($(date +%s) - $(read_time checked))) -ge $interval ] || return 0
  touch "$ledger/checked"
  gossip=$("$nodetool" statusgossip) && ring=$("$nodetool" describecluster) || return 0
  if [ "$gossip" = running ] && ! echo "$ring" | grep -qE 'Live: [01]$'; then
    rm -f "$ledger/cut-off" "$ledger/starting"
  else
    [ -e "$ledger/cut-off" ] || touch "$ledger/cut-off"
  fi
}

# Prints each table's keyspace, name, gc_grace_seconds and time of creation. Without a login, only a snapshot shows the schema.
# Safety rule: a table whose gc_grace_seconds is 0 is left out, because its data repair can undo a deletion that is still in flight.
list_tables() {
  tag=moult-schema-$(date +%s)
  "$nodetool" snapshot --skip-flush --ttl 1m -t "$tag" >/dev/null || return 1
  echo "system_auth - 864000 $(stat -c %W "$ledger")"
  find "$storage" -ignore_readdir_race -name lost+found -prune -o -path "*/snapshots/$tag/schema.cql" -print | sort | while read -r file; do
    folder=$(dirname "$file")/../..
    grace=$(sed -n 's/^ *AND gc_grace_seconds = //p' "$file" | tail -n 1)
    [ "$grace" = 0 ] || echo "$file" | awk -F / -v rest="$grace $(stat -c %W "$folder")" '{ sub(/-.*/, "", $(NF - 3)); print $(NF - 4), $(NF - 3), rest }'
  done
}

record_failure() {
  cause=$(echo "$1" | grep -aiE 'error|fail' | head -n 1 | cut -c 1-300)
  echo "nodetool has failed: $cause" | tee -a "$ledger/failures" >&2
}

# repair_tables KIND OPTION: repairs the tables on standard input, and marks each with the time at which its data repair began.
repair_tables() {
  awk '$1 != keyspace || count == ${String(batchSize)} { if (NR > 1) print line; keyspace = line = $1; count = 0 }
    { line = line " " $2; count++ }
    END { if (NR > 0) print line }' | while read -r keyspace names; do
    [ "$1" = owed ] || may_run_schedule || break
    began=$(date +%s)
    if output=$(timeout 24h "$nodetool" repair --full $2 -- "$keyspace" $(echo "$names" | tr -d -) 2>&1 </dev/null); then
      for name in $names; do mark "$1/$keyspace.$name" "$began"; done
      touch "$ledger/advanced"
      rm -f "$ledger/failures"
    else
      record_failure "$output"
    fi
  done
}

list_owed() {
  echo "$tables" | while read -r keyspace name _; do
    [ "$(read_time "owed/$keyspace.$name")" -gt "$since" ] || echo "$keyspace $name"
  done
}

# A failed attempt may have been expensive, so the next one waits.
repair_owed() {
  [ $(($(date +%s) - $(read_time failures))) -ge $((30 * $(cat "$ledger/failures" 2>/dev/null | wc -l))) ] || return 0
  since=$(stat -c %Y "$ledger"/owed-* | sort -n | tail -n 1)
  is_ring_ready || return 0
  tables=$(list_tables) || { record_failure 'error: it could not list the tables'; return 0; }
  list_owed | repair_tables owed ''
  [ -z "$(list_owed)" ] || return 0
  mark repaired "$since"
  find "$ledger" -maxdepth 1 -name 'owed-*' ! -newermt "@$((since + 1))" -delete
  rm -f "$ledger/failures"
}

# The nodes take turns by the clock. The last quarter of a turn is left for the current tables to finish.
may_run_schedule() {
  now=$(date +%s)
  [ -e "$schedule" ] && [ $((now / turn % nodes)) = "$place" ] && [ $((now % turn)) -lt $((turn * 3 / 4)) ] && ! is_paused
}

# A table is due after a quarter of its gc_grace_seconds, which leaves time for three failed attempts. The oldest go first, so that none starves.
list_scheduled() {
  echo "$tables" | while read -r keyspace name grace created; do
    [ -e "$ledger/scheduled/$keyspace.$name" ] || mark "scheduled/$keyspace.$name" "$created"
    repaired=$(read_time "scheduled/$keyspace.$name")
    [ $((turn_began - repaired)) -lt $((grace / 4)) ] || echo "$repaired $keyspace $name"
  done | sort -n | cut -d ' ' -f 2-
}

repair_scheduled() {
  turn_began=$(($(date +%s) / turn * turn))
  [ "$(read_time turn)" -lt "$turn_began" ] && is_ring_ready || return 0
  mark turn "$turn_began"
  rm -f "$ledger/failures"
  tables=$(list_tables) || { record_failure 'error: it could not list the tables'; return 0; }
  list_scheduled | repair_tables scheduled -pr
  mark passed "$(echo "$tables" | while read -r keyspace name _; do read_time "scheduled/$keyspace.$name"; done | sort -n | head -n 1)"
}

repair() {
  [ -e "$ledger/running-$(show InvocationID)" ] && ! is_full || return 0
  mkdir -p "$ledger/owed" "$ledger/scheduled"
  check_membership
  [ ! -e "$ledger/cut-off" ] || return 0
  if has_entry 'owed-*'; then repair_owed; elif may_run_schedule; then repair_scheduled; fi
}`;

/**
 * The body of the program that records a node's starts and stops, and repairs its data. It runs as the service's user, after a header that
 * sets `unit`, `storage`, `nodetool`, `schedule`, `window`, `place` and `nodes`.
 */
export const programBody: string = String.raw`set -eu
export LC_ALL=C TZ=UTC
ledger=$storage/${ledgerName}
turn=$(printenv MOULT_TURN_SECONDS || echo 3600)
[ -d "$ledger" ] || exit 0

${ledgerFunctions}

${repairFunctions}

case $1 in
observe) observe ;;
serving) [ ! -e "$ledger/starting" ] || rm -f "$ledger/cut-off" "$ledger/starting" ;;
stopped) record_stop ;;
repair) repair ;;
probe) "$nodetool" statusbinary >/dev/null ;;
*) owe "$1" ;;
esac`;
