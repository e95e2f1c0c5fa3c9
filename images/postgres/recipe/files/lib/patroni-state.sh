# Sourced by convert-data: reads and changes what Patroni keeps in etcd, for the cluster of each major version.

in_etcd() {
  ETCDCTL_API=3 etcdctl --endpoints https://127.0.0.1:2379 --cacert "$secrets/client-ca" \
    --cert "$secrets/server-$node" --key "$secrets/server-$node" "$@"
}
leader_with() { in_etcd get --print-value-only "/service/$(scope_of "$1")/leader"; } # major
has_leader() { leader_with "$1" | grep -q .; } # major
others_with() { in_etcd get --prefix --keys-only "/service/$(scope_of "$1")/members/" | grep -v "^$\|/$node$"; } # major
settings_of() { in_etcd get --print-value-only "/service/$1/config"; }

is_enabled() { # name of a setting, Patroni's dynamic configuration
  printf '%s' "$2" | jq -e --arg name "$1" '.[$name] | tostring | ascii_downcase | IN("true", "on", "yes", "1")' | grep -qx true
}

# Prints the seconds that a cluster needs at most to notice a lost member: one loop of Patroni with its retries, and the expiry of its keys.
# The fallbacks and the minimum ttl are Patroni's. https://patroni.readthedocs.io/en/latest/dynamic_configuration.html
read_failover_seconds() { # major
  dynamic=$(settings_of "$(scope_of "$1")") || return 1
  seconds=$(printf '%s' "${dynamic:-null}" | jq '[.ttl // 30, .loop_wait // 10, .retry_timeout // 10] | map(tonumber) | .[0] |= ([., 20] | max) | add | ceil') || :
  case $seconds in
  '' | *[!0-9]*) die "Patroni's ttl, loop_wait and retry_timeout must be numbers" ;;
  esac
  printf '%s' "$seconds"
}

# Copies Patroni's dynamic configuration to the cluster of another major version, without its pause.
copy_settings() { # from major, to major
  copied=$(settings_of "$(scope_of "$1")" | jq -c 'objects | del(.pause)')
  [ -n "$copied" ] || die "Patroni's configuration for PostgreSQL $1 cannot be read from etcd"
  printf '%s\n' "$copied" | in_etcd put "/service/$(scope_of "$2")/config" >/dev/null
}

# Retries, because patronictl refuses to overwrite a concurrent change.
set_patroni() { # scope, setting=value
  tries=0
  until as_postgres patronictl -c "$run/patroni.json" edit-config "$1" --force --quiet -s "$2" >/dev/null; do
    tries=$((tries + 1))
    [ "$tries" -lt 10 ] || die "Patroni does not take the setting $2"
    sleep 0.5
  done
}

all_paused() { # scope
  in_etcd get --prefix --print-value-only "/service/$1/members/" | jq -es 'length > 0 and all(.pause == true)' >/dev/null
}

# While Patroni is paused, no standby takes over from a primary that is stopped on purpose.
pause() { # major
  failover=$(read_failover_seconds "$1")
  set_patroni "$(scope_of "$1")" pause=true
  wait_for $((2 * failover)) 'every Patroni is paused' all_paused "$(scope_of "$1")"
}
