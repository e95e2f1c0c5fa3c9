# Vault with integrated storage and auto-unseal.
# There is no handOver, because Vault's upgrade guide forbids a step-down to an older version: the active member is stopped last.
server: { process: vault, openFile: raft/raft.db, port: 8200 }
# Releases may be skipped: https://developer.hashicorp.com/vault/docs/upgrade
upgrades: ['1.19+ -> newer']
electionTimeout: 12s
http:
  headers: { X-Vault-Token: '{secret.VAULT_TOKEN}' }
  tls: { ca: VAULT_CACERT, cert: VAULT_CLIENT_CERT, key: VAULT_CLIENT_KEY }
ask:
  health: { get: /v1/sys/health, status: [200, 429, 473] }
  seal: { get: /v1/sys/seal-status }
  lead: { get: /v1/sys/leader }
  raft: { get: /v1/sys/storage/raft/configuration }
  pilot: { get: /v1/sys/storage/raft/autopilot/configuration }
version: health.version
leader: lead.leader_cluster_address
voters: ['raft.data.config.servers[voter=true].address']
nonVoters: ['raft.data.config.servers[voter=false].address']
# A standby answers sys/leader and sys/health itself, so its position, health and cluster are its own.
position: lead.raft_applied_index
same: health.cluster_id
healthy:
  - { health.sealed: false, health.standby: false }
  - { health.sealed: false, health.ha_connection_healthy: true }
noQuorum: [local node not active but active cluster node not found]
requires:
  - { value: seal.recovery_seal, is: true, because: a restarted member stays sealed without auto-unseal }
  - value: pilot.data.cleanup_dead_servers
    is: false
    endangers: return
    because: autopilot would remove a member while it is out; with a member's URL in VAULT_ADDR and an administrator's token in VAULT_TOKEN, run vault operator raft autopilot set-config -cleanup-dead-servers=false
# A token's cubbyhole is stored in Raft like any secret, needs no mount, and is invisible to every other token.
keyValue:
  write: { put: '/v1/cubbyhole/{key}', json: { value: '{value}' } }
  read: { get: '/v1/cubbyhole/{key}', status: [200, 404], value: answer.data.value }
  delete: { delete: '/v1/cubbyhole/{key}' }
removePeer:
  id: raft.data.config.servers.filter(server, server.address == peer).map(server, server.node_id)
  call: { post: /v1/sys/storage/raft/remove-peer, json: { server_id: '{peerId}' } }
  stop: after
  # Only the strategy group sends this, when all other members already run the new version, or to withdraw a new member that is active.
  stepDown: { put: /v1/sys/step-down }
  ask:
    rights:
      { post: /v1/sys/capabilities-self, json: { paths: [sys/storage/raft/remove-peer, sys/step-down] } }
    state: { get: /v1/sys/storage/raft/autopilot/state, when: "health.version.contains('+ent')" }
  checks:
    - that: rights.data['sys/storage/raft/remove-peer'].exists(right, right in ['root', 'update'])
      otherwise: the token lacks update on sys/storage/raft/remove-peer
    - that: "'root' in rights.data['sys/step-down'] || ['update', 'sudo'].all(right, right in rights.data['sys/step-down'])"
      otherwise: the token lacks update or sudo on sys/step-down
    - that: "!health.version.contains('+ent') || pilot.data.disable_upgrade_migration"
      otherwise: autopilot's upgrade migration would keep a new member without a vote; run vault operator raft autopilot set-config -disable-upgrade-migration
    - that: "!health.version.contains('+ent') || state.data.servers.all(id, state.data.servers[id].?redundancy_zone.orValue('') == '')"
      otherwise: autopilot uses redundancy zones, so a new member would get no vote while the old one of its zone has it
# Only the active member opens audit files and starts plugins.
needs:
  - name: audit file
    list: { get: /v1/sys/audit }
    items: [list.data.*.options.file_path, list.data.*.options.path]
    test: { program: image, run: [audit, '{item}'] }
  - name: audit socket
    list: { get: /v1/sys/audit }
    items:
      - answer.data.filter(path, answer.data[path].type == 'syslog').map(path, '/dev/log')
      - answer.data.map(path, answer.data[path]).filter(device, device.type == 'socket' &&
        !device.options.?socket_type.orValue('tcp').startsWith('udp')).map(device, device.options.address)
    test: { program: image, run: [socket, '{item}'] }
  - name: edition
    list: { get: /v1/sys/health }
    items: ["answer.version.contains('+ent') ? ['Enterprise'] : []"]
    test: { program: image, run: [edition, '{item}'] }
  - name: secrets plugin
    list: { get: /v1/sys/mounts }
    items: [list.data.*.running_sha256]
    test: { program: image, run: [plugin, '{item}'] }
  - name: auth plugin
    list: { get: /v1/sys/auth }
    items: [list.data.*.running_sha256]
    test: { program: image, run: [plugin, '{item}'] }
programs:
  image:
    run:
      - sh
      - -c
      - |
        user=$(id -u "$MOULT_UNIT_USER") && control_group=$(systemctl show -p ControlGroup --value "$MOULT_UNIT.service") || exit 2
        # Safety rule: any user can start a process with this name, and can choose its mounts in a user namespace of their own.
        is_server() {
          grep -qsxz server "$1/cmdline" && cut -d : -f 3- "$1/cgroup" | grep -qxF -e "$control_group" &&
            [ "$(stat -c %u "$1")" = "$user" ] && [ "$(readlink "$1/ns/user")" = "$(readlink /proc/self/ns/user)" ]
        }
        server=
        for name in $(grep -ls vault /proc/[0-9]*/comm); do
          if is_server "$(dirname "$name")"; then server=$(dirname "$name"); fi
        done
        [ -n "$server" ] || { echo 'no Vault server is running'; exit 2; }
        ids() { sed -n "s/^$1://p" "$server/status" | xargs | tr ' ' ,; }
        group=$(ids Gid | cut -d, -f2) groups=$(ids 'G\(id\|roups\)')
        # The server's own mounts count, because its unit may make a folder read-only.
        as_server() {
          nsenter --mount="$server/ns/mnt" --wd="$server/cwd" \
            setpriv --reuid "$user" --regid "$group" --groups "$groups" --no-new-privs "$@"
        }
        lacks() { as_server true || exit 2; echo "$1"; exit 1; }
        if [ "$1" = edition ]; then
          # Only root can follow this link, because the server has a capability that its user lacks.
          program=$(readlink "$server/exe") || exit 2
          version=$(as_server "${program% (deleted)}" version) || exit 2
          case $version in *+ent*) exit 0 ;; *) lacks "it runs $version" ;; esac
        fi
        if [ "$1" = socket ]; then
          case $2 in
            /*) as_server test -S "$2" -a -w "$2" || lacks "the user of Vault cannot write to the socket $2" ;;
            *)
              host=$(printf %s "${2%:*}" | tr -d '[]')
              as_server timeout 10 bash -c ': <"/dev/tcp/$0/$1"' "${host:-localhost}" "${2##*:}" || lacks "$2 accepts no connection"
              ;;
          esac
          exit 0
        fi
        if [ "$1" = plugin ]; then
          folder=$(tr '\0=' '\n\n' <"$server/cmdline" | sed -n '/^--\?config$/ { n; p; }' | as_server xargs -r -d '\n' grep -Rhs plugin_directory |
            sed -n 's/^[^#]*plugin_directory"\? *[=:] *"\([^"]*\)".*/\1/p' | tail -n 1)
          [ -n "$folder" ] || lacks 'plugin_directory is not set'
          as_server find -L "$folder" -type f -executable -exec sha256sum {} + | grep -qF -e "$2" || lacks "no program in $folder has this SHA-256"
          exit 0
        fi
        case $(printf %s "$2" | tr A-Z a-z) in stdout | discard | /dev/std*) exit 0 ;; esac
        path=$2
        as_server test -e "$path" || path=$(dirname -- "$path")
        # Vault creates a missing folder with the mode of the file, so only root can enter it.
        while [ "$user" = 0 ] && as_server test ! -e "$path"; do path=$(dirname -- "$path"); done
        as_server test -e "$path" || lacks "$path does not exist for the user of Vault"
        as_server test -w "$path" -a '(' ! -d "$path" -o -x "$path" ')' || lacks "the user of Vault cannot write to $path"
      - sh
snapshot: { get: /v1/sys/storage/raft/snapshot, inspect: gzip }
# A standby forwards reads to the active member, and reports no id of its own.
unproved: [marker, member]
cautions:
  - A standby reports the active member's list of voters, not its own.
  - Before you change the release series, read Vault's "Important changes" for every series up to the new one.
