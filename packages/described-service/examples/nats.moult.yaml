# NATS with JetStream, from Debian's packages. The scripts are in the folder nats.
server:
  process: nats-server
  openFile: jetstream/SYS/_js_/_meta_/msgs/*.blk
  port: 8222
  otherPorts: []
# 2.9.10 cannot read the files of 2.10, so there is no rollback.
upgrades: ['2.9 -> 2.10']

programs:
  admin: { script: { file: nats/admin.py } }
ask:
  server: { get: /varz }
  health: { get: '/healthz?js-server-only=true', status: [200, 503] }
version: server.version
# Each stream has its own leader, and NATS reports no log position. So this lists members.
members: ['server.connect_urls[*]']
# The leader of the metadata goes last. During an election, NATS omits the field.
roles:
  follower: server.jetstream.meta.?leader.orValue('') != address
  leader: server.jetstream.meta.?leader.orValue('') == address
same: server.cluster.name
healthy:
  # A leader reports "ok" for up to 20 seconds after it has lost its quorum.
  - health.status == 'ok' && 2 * size(server.connect_urls) > server.jetstream.meta.cluster_size
marker:
  write: { program: admin, run: [write-marker, '{marker}'] }
  read: { program: admin, run: [read-marker], as: text }
# A peer's id is a hash of its name, and is not kept with the data.
unproved: [member]
cautions:
  - NATS 2.9 acknowledges writes before it flushes them, so a power failure of several nodes can lose some.
  - Consumers without a durable name are not checked, and may end when their server stops.

# `groups` lists the Raft groups on this member. One without a leader has no known replicas.
# A command's output is limited to 64 KiB, which holds about 400 groups.
safeToStop:
  ask: { groups: { program: admin, run: [groups] } }
  downtime:
    - items: groups.filter(g, size(g.replicas) in [1, 2]).map(g, g.name)
      because: it has fewer than three replicas
  checks:
    - that: groups.all(g, size(g.replicas) > 0)
      otherwise: a stream or consumer has no leader
      show: groups.filter(g, size(g.replicas) == 0).map(g, g.name)
    - that: groups.all(g, g.replicas.all(r, r == address || r in g.current))
      otherwise: another replica of a stream or consumer is not current
      show: groups.filter(g, g.replicas.exists(r, r != address && !(r in g.current))).map(g, g.name)
caughtUp:
  ask:
    streams: { get: /healthz, status: [200, 503] }
    groups: { program: admin, run: [groups] }
  checks:
    - that: streams.status == 'ok'
      otherwise: it has not recovered all its streams and consumers
      show: streams.error
    - that: groups.all(g, address in g.current)
      otherwise: its replica of a stream or consumer is not current
      show: groups.filter(g, !(address in g.current)).map(g, g.name)

create:
  defaultVersion: 2.9.10
  versions:
    2.9.10:
      debian: 12
      package: nats-server=2.9.10-1+b3
      sha256: 9f69ebb6f612e652382fde175622160dcd81fd97f2356f5da80bb5c3f48513dd
    2.10.27:
      debian: 13
      package: nats-server=2.10.27-1+b2
      sha256: 6d913ac987b78734c08537c2adeb1526cf735f216173a9170d94b185fcfe6f8a
  files: { client.py: { file: nats/client.py } }
  install: apt-get install -y --no-install-recommends "$MOULT_DOWNLOAD" python3
  ports: { peers: [6222], clients: [4222] }
  certificates: true
  usesNodeRole: false
  secrets: [APP_PASSWORD, MARKER_PASSWORD, ROUTE_PASSWORD, SYSTEM_PASSWORD]
  login: { user: app, password: APP_PASSWORD }
  configure: { file: nats/configure.sh }
  start: exec /usr/sbin/nats-server --config "$MOULT_CONFIG/nats.conf"
  # Lame duck mode: the server hands over its leaderships, and closes its clients gradually.
  stopSignal: SIGUSR2
  initialize: { file: nats/initialize.py }

workload:
  write: { file: nats/write.py }
  list: { file: nats/list.py }
  listFrom: member
  # After a crash, as in the scenario lose-a-member, an election can take longer than this.
  maxWritePause: 10s
