# Nomad's servers. With ?stale a member answers from its own data.
server: { process: nomad, openFile: server/raft/raft.db, port: 4646 }
# A release works with the two before it, and 2.0 follows 1.11: https://developer.hashicorp.com/nomad/docs/upgrade
upgrades: ['1.7+ -> +2', '1.10 -> 2.0', '1.11 -> 2.0', '1.11 -> 2.1']
electionTimeout: 2s
http:
  headers: { X-Nomad-Token: '{secret.NOMAD_TOKEN}' }
  tls: { ca: NOMAD_CACERT, cert: NOMAD_CLIENT_CERT, key: NOMAD_CLIENT_KEY }
ask:
  self: { get: /v1/agent/self }
  health: { get: '/v1/agent/health?type=server', status: [200, 500] }
  raft: { get: '/v1/operator/raft/configuration?stale' }
  pilot: { get: /v1/operator/autopilot/configuration }
version: self.member.Tags.build
member: self.member.Tags.id
leader: self.stats.nomad.leader_addr
voters: ['raft.Servers[Voter=true].Address']
position: self.stats.raft.applied_index
healthy: [{ health.server.ok: true }]
noQuorum: [No cluster leader]
requires:
  - value: self.config.LeaveOnTerm
    is: false
    because: a stopped server would leave the cluster; remove leave_on_terminate, and restart each server once by hand, waiting until nomad operator raft list-peers shows it as a voter before the next
  - value: self.config.LeaveOnInt
    is: false
    because: a stopped server would leave the cluster; remove leave_on_interrupt, and restart each server once by hand, waiting until nomad operator raft list-peers shows it as a voter before the next
  - value: self.config.Autopilot.CleanupDeadServers
    is: false
    because: Raft snapshots lack the autopilot settings, so a new leader takes them from its file; set cleanup_dead_servers = false there
  - value: pilot.CleanupDeadServers
    is: false
    because: autopilot would remove a server while it is out; on a server and with a management token in NOMAD_TOKEN, run nomad operator autopilot set-config -cleanup-dead-servers=false
handOver: { put: '/v1/operator/raft/transfer-leadership?address={to}:4647' }
marker:
  write: { put: /v1/var/moult, json: { Items: { marker: '{marker}' } } }
  read: { get: '/v1/var/moult?stale', value: Items.marker }
snapshot: { get: /v1/operator/snapshot, inspect: gzip }
unproved: [same]
cautions:
  [
    'Nomad 1.10 and newer no longer accept token-based access of jobs to Vault and Consul: migrate to workload identities first.',
  ]
