# OpenSearch, following https://docs.opensearch.org/latest/migrate-or-upgrade/rolling-upgrade/
server:
  process: java
  openFile: nodes/0/node.lock
  port: 9200
  otherPorts: []
  files: [opensearch.yml, jvm.options.d]
upgrades: ['1.3 -> 2.x', '2.0+ -> +99', '2.19 -> 3.x']
timeout: 15s
http:
  headers: { Authorization: 'Basic {secret.OPENSEARCH_BASIC_AUTH}' }
  tls: { ca: OPENSEARCH_CACERT, cert: OPENSEARCH_CLIENT_CERT, key: OPENSEARCH_CLIENT_KEY }
ask:
  self: { get: '/_nodes/_local/process?filter_path=nodes.*.version,nodes.*.roles' }
  state: # Version 1 calls the cluster manager master.
    get: /_cluster/state/nodes,cluster_manager_node,master_node?local&filter_path=cluster_*,master_node,**.transport_address
  settings: { get: '/_cluster/settings?local&filter_path=*.cluster.routing.allocation.enable' }
version: self.nodes[*].version
member: self.nodes.map(id, id)[0]
members: # A node without a manager has not joined, although it lists itself.
  - state.nodes.filter(id, has(state.cluster_manager_node) || has(state.master_node)).map(id,
    state.nodes[id].transport_address)
same: state.cluster_uuid
healthy: [has(state.cluster_manager_node) || has(state.master_node)]
roles: # An old node cannot join once all managers are new.
  data: self.nodes.all(id, self.nodes[id].roles.join().matches('^(?!.*(manager|master)).*data'))
  other: self.nodes.all(id, !self.nodes[id].roles.join().matches('manager|master'))
  manager: self.nodes.all(id, id != state.?cluster_manager_node.orValue(state.?master_node.orValue('')))
  elected: state.?cluster_manager_node.orValue(state.?master_node.orValue('')) in self.nodes
requires:
  - value: settings.?persistent.cluster.routing.allocation.enable.orValue('all').lowerAscii() +
      settings.?transient.cluster.routing.allocation.enable.orValue('').lowerAscii().extract('^(n.*|)')
    is: all # Of the transient values, none and new_primaries are refused; primaries may be the run's own.
    because: replicas would not return to a restarted node; reset cluster.routing.allocation.enable
safeToStop:
  ask:
    table:
      shared: true
      get: /_cluster/state/routing_table?filter_path=**.state,**.node,**.primary,**.searchOnly
    votes: { shared: true, get: '/_cluster/state/metadata/moult-marker?filter_path=*.cluster_coordination' }
    peers: { shared: true, get: '/_nodes/_all/process?filter_path=nodes.*.version' }
    why: { shared: true, get: /_cluster/allocation/explain, status: [200, 400] } # 400: all are assigned
  downtime:
    - because: it has no replica
      items: >-
        cel.bind(t, table.routing_table.indices, t.filter(i, t[i].shards.exists(s,
        t[i].shards[s].all(c, c.?searchOnly.orValue(false) || c.primary && c.?node.orValue('') in self.nodes))))
    - because: no manager can be elected without this node # The name of an index cannot begin with an underscore.
      items: >-
        cel.bind(voters, votes.metadata.cluster_coordination.last_committed_config,
        size(voters) < 3 && voters.exists(id, id in self.nodes) ? ['_cluster'] : [])
  checks:
    - that: >- # A shard without replicas is covered by `downtime`.
        cel.bind(t, table.routing_table.indices, t.all(i, t[i].shards.all(s,
        cel.bind(copies, t[i].shards[s].filter(c, !c.?searchOnly.orValue(false)), size(copies) == 1 ||
        copies.exists(c, c.state in ['STARTED', 'RELOCATING'] && !(c.node in self.nodes))))))
      otherwise: no other node has a started copy of a shard
      show: >-
        cel.bind(t, table.routing_table.indices, t.filter(i, !t[i].shards.all(s,
        cel.bind(copies, t[i].shards[s].filter(c, !c.?searchOnly.orValue(false)), size(copies) == 1 ||
        copies.exists(c, c.state in ['STARTED', 'RELOCATING'] && !(c.node in self.nodes))))))
    # A replica may be unassigned if its primary is on a node of another version, because it cannot be on an older node than its primary.
    # It may also be unassigned if two copies are started and no node could take it, even with allocation enabled.
    - that: >-
        cel.bind(t, table.routing_table.indices, t.all(i, t[i].shards.all(s, t[i].shards[s].all(c,
        c.state in ['STARTED', 'RELOCATING'] || c.state == 'UNASSIGNED' && (
        size(t[i].shards[s].filter(o, o.state in ['STARTED', 'RELOCATING'] && !o.?searchOnly.orValue(false))) >= 2 &&
        why.node_allocation_decisions.all(n, n.deciders.exists(d, !(d.decider in ['enable', 'throttling']))) ||
        t[i].shards[s].exists(p, p.primary && peers.nodes[p.?node.orValue('')].version != version))))))
      otherwise: a replica is not started (see /_cluster/allocation/explain)
    - that: >- # One of fewer than three voters is covered by `downtime`.
        cel.bind(voters, votes.metadata.cluster_coordination.last_committed_config,
        size(voters) < 3 && voters.exists(id, id in self.nodes) ||
        2 * size(voters.filter(id, id in peers.nodes && !(id in self.nodes))) > size(voters))
      otherwise: the other nodes are no majority of the voting configuration
caughtUp:
  ask:
    health: { shared: true, get: /_cluster/health }
    why: { shared: true, get: /_cluster/allocation/explain, status: [200, 400] } # 400: all are assigned
  checks:
    # Yellow is accepted if no node can take the replica, and either only versions prevent that, or two nodes have a copy already while
    # allocation is enabled.
    - that: >-
        health.status == 'green' || health.status == 'yellow' && health.initializing_shards == 0 &&
        health.number_of_in_flight_fetch == 0 && why.can_allocate == 'no' &&
        cel.bind(nodes, why.node_allocation_decisions.map(n, n.deciders.map(d, d.decider)),
        nodes.exists(n, n.all(d, d == 'node_version')) ||
        size(nodes.filter(n, 'same_shard' in n)) >= 2 && !nodes.exists(n, 'enable' in n))
      otherwise: shards are recovering or unassigned (see /_cluster/allocation/explain)
safeToUpgrade: # A node does not start with an index from two major versions before its own.
  ask:
    indexes: { shared: true, get: '/_all/_settings/index.version.created?expand_wildcards=all' }
  checks:
    - steps: ['1.3 -> 2.x'] # 7000099 is the id of Elasticsearch 7.0.0.
      that: indexes.all(i, int(indexes[i].settings.index.version.created) >= 7000099)
      otherwise: reindex or delete the indexes that Elasticsearch 6 has created
      show: indexes.filter(i, int(indexes[i].settings.index.version.created) < 7000099)
    - steps: ['2.19 -> 3.x'] # 136217827 is the id of OpenSearch 2.0.0.
      that: indexes.all(i, int(indexes[i].settings.index.version.created) >= 136217827)
      otherwise: reindex or delete the indexes that were created before OpenSearch 2.0
      show: indexes.filter(i, int(indexes[i].settings.index.version.created) < 136217827)
beforeRun: # 400: the index exists
  createIndex: { put: /moult-marker, json: { settings: { number_of_replicas: 1 } }, status: [200, 400] }
beforeStop:
  restrictAllocation: # A transient setting overrides a persistent one, which stays unchanged.
    shared: true
    save:
      get: /_cluster/settings?flat_settings
      value: answer.transient[?'cluster.routing.allocation.enable'].orValue(null)
    put: /_cluster/settings
    json: { transient: { cluster.routing.allocation.enable: primaries } }
    undo: { put: /_cluster/settings, json: { transient: { cluster.routing.allocation.enable: '{saved}' } } }
  flush: { post: /_flush, timeout: 10m }
marker:
  write: { put: /moult-marker/_doc/marker, json: { marker: '{marker}' } }
  read: { get: '/moult-marker/_source/marker?preference=_local', value: marker }
cautions:
  - OpenSearch cannot be downgraded, so take a snapshot first. The new image needs the same plugins.
