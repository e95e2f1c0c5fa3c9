# Valkey 9 with an append-only file, and with Sentinel on every node. The Sentinels monitor one primary.
server: { process: valkey-server, openFile: 'appendonlydir/*.aof', port: 6379 }
companions: [{ process: valkey-sentinel, openFile: . }]
# Any newer release, replicas first: https://valkey.io/topics/releases
# There are no rollbacks: 9.0 cannot read configuration that 9.1 has rewritten.
upgrades: ['9.0+ -> newer']
electionTimeout: 5s
programs:
  data:
    run: [valkey-cli, -e, -h, '{host}', -p, '{port}']
    env: { REDISCLI_AUTH: '{secret.VALKEY_PASSWORD}' }
  sentinel:
    run: [valkey-cli, -e, --json, -h, '{host}', -p, 26379, SENTINEL]
    env: { REDISCLI_AUTH: '{secret.VALKEY_SENTINEL_PASSWORD}' }
  module:
    run:
      - sh
      - -c
      - |
        loaded=$(valkey-cli -e -h "$1" -p "$2" INFO modules) || exit 2
        case $loaded in *"module:name=$3,"*) ;; *) echo 'it is not loaded'; exit 1 ;; esac
      - sh
    env: { REDISCLI_AUTH: '{secret.VALKEY_PASSWORD}' }
ask:
  info: { program: data, run: [INFO], as: pairs }
  main: { program: sentinel, run: [PRIMARY, mymaster] }
  peers: { program: sentinel, run: [SENTINELS, mymaster] }
  quorum: { program: sentinel, run: [CKQUORUM, mymaster] }
version: info.valkey_version
leader: main.ip
roleNames: { leader: primary, follower: replica }
voters: ['{address}', 'peers[*].ip']
position: info.master_repl_offset
positionStep: 4096 # bytes
same: info.master_replid
healthy:
  - { main.flags: master, info.role: master, main.ip: '{address}' }
  - { main.flags: master, info.master_link_status: up, info.master_host: '{leader}' }
# A replica starts without a module unless the data has its types, but clients need its commands on the primary.
noQuorum: [NOQUORUM]
needs:
  - name: module
    list: { program: data, run: [--json, HELLO] }
    items: ['list.modules[*].name']
    test: { program: module, run: ['{host}', '{port}', '{item}'] }
# Without COORDINATED, a failover loses acknowledged writes.
handOver: { program: sentinel, run: [FAILOVER, mymaster, COORDINATED] }
marker:
  write: { program: data, run: [SET, moult, '{marker}'] }
  read: { program: data, run: [GET, moult], as: text }
unproved: [member]
cautions:
  [
    'Replication is asynchronous: the coordinated failover loses no write, but a crash of the primary during the upgrade can.',
  ]
