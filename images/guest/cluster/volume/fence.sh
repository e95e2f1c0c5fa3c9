# Sourced by watch-volume: fences a leader whose data volume has stalled, and tells the other members whether this volume works.
# During a stall, /run/moult-volume/fence has the last decision: follower, due, fenced, or "blocked REASON".
#
# The unit's environment has FENCE_UNIT, the service's unit; FENCE_PORTS, its TCP ports with commas between them; and FENCE_PEER_PORT, one
# of these that members may connect to. The service's program /usr/lib/moult/fence-hook prints the decision: see stalled_leader.py.
# shellcheck disable=SC2154 # the other variables are those of watch-volume

# The longest wait that leaves time for the service's own failover, of up to 45 s, within 90 s.
fence_seconds=30
# A volume counts as working once this many writes in a row were quick, so that a thaw of all volumes fences no leader.
steady_writes=5
# Safety rule: a member that was fenced does not count as working for ten minutes. Slow volumes may look fine while they are idle, and
# would otherwise have one leader after another fenced.
probation_ticks=300
# The fenced processes. The file outlives this unit, as the firewall rules do.
fenced=/run/moult-fenced
probation_left=0

# Members need no further port or secret to learn that this volume works: the peer port then refuses connections from the source port
# 1022, which only root can use. Safety rule: the signal expires, so a watch that hangs sends none.
signal_working_volume() {
  nft -f - <<END
table inet moult_volume
delete table inet moult_volume
table inet moult_volume {
  set working { type inet_service; flags timeout; elements = { 1022 timeout 8s } }
  chain input {
    type filter hook input priority -1; policy accept;
    tcp dport $FENCE_PEER_PORT tcp sport @working reject with tcp reset
  }
}
END
}

# A process in blocked I/O cannot be killed, and keeps its sockets. SSH stays open.
block_ports() {
  nft -f - <<END
table inet moult_fence
delete table inet moult_fence
table inet moult_fence {
  chain input {
    type filter hook input priority -1; policy accept;
    tcp dport { $FENCE_PORTS } reject with tcp reset
  }
  chain output {
    type filter hook output priority -1; policy accept;
    tcp dport { $FENCE_PORTS } reject with tcp reset
  }
}
END
}

unblock_ports() { printf 'table inet moult_fence\ndelete table inet moult_fence\n' | nft -f -; }

# Prints a process's id and start time, which together are unique. Prints nothing if it has ended.
identify_process() { sed 's/ (.*) / /' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 1,21; }

list_service_processes() {
  for pid in $(grep -ls "/$FENCE_UNIT\$" /proc/[0-9]*/cgroup | cut -d / -f 3); do identify_process "$pid"; done
}

has_fenced_process() {
  while read -r pid started; do
    [ "$(identify_process "$pid")" != "$pid $started" ] || return 0
  done <"$fenced"
  return 1
}

# To the service, this is a crash and a partition. systemd restarts the unit once its processes have ended.
raise_fence() {
  list_service_processes >"$fenced"
  if ! block_ports; then
    rm "$fenced"
    return 1
  fi
  systemctl kill --signal=KILL "$FENCE_UNIT" || :
  # A process may have been forked after the first list.
  list_service_processes >>"$fenced"
  # Clients that wait for a reply send nothing, so only a reset reaches them. Not every kernel can abort sockets.
  for port in $(echo "$FENCE_PORTS" | tr , ' '); do ss --kill --tcp "sport = :$port" >/dev/null 2>&1 || :; done
}

# Safety rule: the fence stays until the old leader's processes have ended.
lift_fence() {
  [ "$result" = written ] || return 0
  ! has_fenced_process || return 0
  unblock_ports || return 0
  rm -f "$fenced" "$run/fence"
  probation_left=$probation_ticks
  echo 'the fence is lifted'
}

publish_decision() {
  [ "$(cat "$run/fence" 2>/dev/null)" = "$1" ] || echo "fence: $1"
  echo "$1" >"$run/fence.new"
  mv "$run/fence.new" "$run/fence"
}

consider_fence() {
  decision=$(timeout 15 /usr/lib/moult/fence-hook) || decision='blocked the state of the members could not be read'
  # Safety rule: the write may have finished while the members were queried.
  if [ "$decision" = due ] && [ "$stalled_seconds" -ge "$fence_seconds" ] && [ ! -s "$run/result" ]; then
    if raise_fence; then decision=fenced; else decision='blocked its ports could not be closed'; fi
  fi
  publish_decision "$decision"
}

update_fence() {
  if [ -e "$fenced" ]; then
    publish_decision fenced
    lift_fence
  elif [ "$stalled_seconds" -ge "$report_seconds" ]; then
    # A query delays the next tick, so there is only one, for status, before the fence is due.
    [ -e "$run/fence" ] && [ "$stalled_seconds" -lt "$fence_seconds" ] || consider_fence
  else
    [ ! -e "$run/fence" ] || rm "$run/fence"
    [ "$probation_left" -eq 0 ] || probation_left=$((probation_left - 1))
    [ "$quick_writes" -lt "$steady_writes" ] || [ "$probation_left" -gt 0 ] || signal_working_volume || :
  fi
}
