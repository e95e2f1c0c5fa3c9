# Apache Kafka with KRaft: https://kafka.apache.org/documentation/#upgrade
server:
  process: java
  openFile: '__cluster_metadata-0/*.log'
  port: 9092
  files: [/etc/kafka/moult.properties]
# Apache supports a direct upgrade from every release since 3.3, the first in which KRaft was ready for production.
upgrades: ['3.3+ -> newer']
rollbacks: ['3.3+ -> older']
timeout: 30s
restartTime: 45s

programs:
  kafka:
    script: { file: [kafka/server.sh, kafka/partitions.sh, kafka/configs.sh, kafka/call.sh] }
    env: { CLIENT: /etc/kafka/moult.properties, SERVER: '{host}:{port}' }

ask:
  node: { program: kafka, run: [node], as: pairs }
  quorum: # The active controller comes first. Brokers are observers, and stay listed for 5 minutes after they stop.
    program: kafka
    run: [quorum]
    shared: true
    when: has(node.broker)
    match: '^(?<id>\d+)\s.*\s(?<caughtUp>-?\d+)\s+(?<status>Leader|Follower|Observer)'
version: node.release
member: node.id
same: node['cluster.id']
# A member is up if it has caught up with the active controller within the last 10 seconds.
members: ['quorum.filter(m, int(quorum[0].caughtUp) - int(m.caughtUp) < 10000).map(m, m.id)']
healthy: ["quorum[0].status == 'Leader'"]
starting: has(node.starting)
requires:
  - value: node.directories
    is: '1'
    because: Moult keeps only one log directory per node
    endangers: replacement
  # A created cluster lacks a voter while one is rebuilt.
  - value: created || size(quorum.filter(m, m.status != 'Observer')) >= 3
    is: true
    because: no controller can stop unless there are at least three controllers
roles:
  controller: has(node.controller) && node.id != quorum[0].id
  active-controller: node.id == quorum[0].id
  broker: has(node.broker)

safeToStop:
  ask: { own: { program: kafka, run: [partitions], as: pairs, when: has(node.broker) } }
  downtime:
    - items: "has(node.broker) ? own.withoutSpare.split(' ').filter(topic, topic != '') : []"
      because: it has no more replicas than min.insync.replicas
  checks:
    - that: "!has(node.broker) || own.needed == ''"
      otherwise: partitions need this broker to have min.insync.replicas
      show: own.needed
    - that: cel.bind(voters, quorum.filter(m, m.status != 'Observer'), size(voters) <
        2 * size(voters.filter(m, m.id != node.id && int(quorum[0].caughtUp) - int(m.caughtUp) < 10000)))
      otherwise: the controllers would lose their majority
  fromPeer:
    ask:
      {
        rest:
          { program: kafka, run: [partitions-without, '{healthyIds}'], as: pairs, when: has(node.broker) },
      }
    checks:
      - that: rest.needed == ''
        otherwise: partitions need a crashing broker to have min.insync.replicas
        show: rest.needed
caughtUp:
  ask: { own: { program: kafka, run: [partitions], as: pairs, when: has(node.broker) } }
  checks:
    - { that: "!has(node.broker) || own.behind == ''", otherwise: replicas are not in sync, show: own.behind }
progress:
  ask: { work: { program: kafka, run: [progress], as: pairs, when: has(node.broker) } }
  measures:
    - { rises: work.recoveredMiB, unit: MiB of logs recovered }
    - { falls: work.behindMiB, unit: MiB to copy }
# A broker that returns leads nothing. Kafka corrects that only every five minutes, or never without auto.leader.rebalance.enable.
afterCatchUp:
  elect-preferred-leaders: { program: kafka, run: [elect], when: has(node.broker), optional: true }

data:
  ask: { own: { program: kafka, run: [partitions], as: pairs, when: has(node.broker) } }
  summary: own.summary
  checks:
    - name: offline-partitions
      that: own.offline == ''
      otherwise: partitions are offline
      show: own.offline
      unavailable: true
    - name: under-min-isr-partitions
      that: own.underMinimum == ''
      otherwise: partitions reject writes with acks=all, because they are below min.insync.replicas
      show: own.underMinimum
      unavailable: true
    - name: lagging-broker
      that: own.lagging == ''
      otherwise: its replicas are not in sync
      show: own.lagging
      perMember: true
    - { name: reassignment, that: "own.moving == ''", otherwise: a reassignment is running, show: own.moving }
    - name: leftover-throttle
      that: own.throttled == ''
      otherwise: topics have a replication throttle without a reassignment, which can keep a broker from catching up
      show: own.throttled

# Writes to the topic "moult" measure downtime. It has its own minimum, because with an inherited one of 3 it would block every broker.
beforeRun:
  topic:
    program: kafka
    run: [create-topic, --replication-factor, 3, --config, min.insync.replicas=2]
    when: has(node.broker)
marker: { write: { program: kafka, run: [write], input: '{marker}', when: has(node.broker) } }
unproved: [marker]

finalize:
  ask: { levels: { program: kafka, run: [features], as: text, shared: true, when: has(node.broker) } }
  done: levels.extract('metadata.version.*FinalizedVersionLevel. ([0-9.]+)') == series
  # Kafka's own tool can raise each feature by itself. A release refuses to start if it does not support a finalized level.
  # The series are those of LATEST_PRODUCTION in the classes of org.apache.kafka.server.common, up to 4.4.0.
  levels:
    metadata.version: levels.extract('metadata.version.*FinalizedVersionLevel. ([0-9.]+)')
    kraft.version: "levels.matches('kraft.version.*FinalizedVersionLevel. [1-9]') ? '3.9' : ''"
    group.version: "levels.matches('group.version.*FinalizedVersionLevel. [1-9]') ? '4.0' : ''"
    transaction.version: "levels.matches('transaction.version.*FinalizedVersionLevel. [1-9]') ? '4.0' : ''"
    eligible.leader.replicas.version: "levels.matches('replicas.version.*FinalizedVersionLevel. [1-9]') ? '4.0' : ''"
    share.version: >-
      levels.matches('share.version.*FinalizedVersionLevel. [2-9]') ? '4.4' :
      levels.matches('share.version.*FinalizedVersionLevel. 1') ? '4.1' : ''
    streams.version: "levels.matches('streams.version.*FinalizedVersionLevel. [1-9]') ? '4.2' : ''"
  call: { program: kafka, run: [finalize], when: has(node.broker) }
  refusalExitCode: 65
  change: raise metadata.version and the other feature levels to those of {series}

onlyCopies:
  name: topic
  list:
    program: kafka
    run: [only-copies, '{rejoiningId}']
    when: has(node.broker)
    match: '^(?<name>\S+) (?<detail>\d+ of \d+ partitions)$'
  items: answer

overrides:
  - source: a dynamic broker configuration
    list:
      program: kafka
      run: [dynamic-configs]
      when: has(node.broker)
      match: '^(?<name>\S+)(\tvalue=(?<value>[^\t\n]*))?(\tconfigured=(?<configured>.*))?$'
    remedy: To remove it, run kafka-admin ConfigCommand --alter --delete-config for that broker, or with --entity-default.

# Every created node is both controller and broker.
create:
  defaultVersion: 4.4.0
  download:
    url: https://archive.apache.org/dist/kafka/{version}/kafka_2.13-{version}.tgz
    checksums: https://archive.apache.org/dist/kafka/{version}/kafka_2.13-{version}.tgz.sha512
    signature:
      url: https://archive.apache.org/dist/kafka/{version}/kafka_2.13-{version}.tgz.asc
      keys: https://downloads.apache.org/kafka/KEYS
      fingerprints:
        # The signer of 4.4.0, according to published installation records of that release.
        - 1817905E3B2708B11A24B88E9AFA6F66CC8C3534
        # Release managers in https://github.com/apache/kafka-site/blob/fc5d25e1/KEYS
        - 2254B0BABB7F2ED82EB48C550DC9AB9E5B3A4458 # Manikumar Reddy
        - DFB5ABA9CD50A02B5C2A511662A9813636302260 # Bill Bejeck
        - D3DF932A03037580D5453F498060FC0DA962AFE5 # Mickael Maison
        - 880BD93BF75EDE553B6A9918B4CC1061B61737F9 # David Jacot
        - 21D66C1494D481B5A9407EC9CF2A47452FC9C6FD # José Armando García Sancio
        - CF9500821E9557AEB04E026C05EEA67F87749E61 # Josep Prat
        - 42EFF58EC9BDFD20FA7DF8B16CCECEFAC04AC304 # Luke Chen
        - 7EEAA203132DC48CF650C9248AF5CC6A1653902F # Colin McCabe
  versions:
    3.9.1:
      maven: { file: kafka/jars-3.9.1.txt }
      sha256: 5c65b29e19a367c53a87761a51f9a2595bdf3f2d6057f2eb2ae36eceb0069aec
    4.1.0:
      maven: { file: kafka/jars-4.1.0.txt }
      sha256: 818f1fb3c6c25c8f361de8f5f95dc3074c4a148895da16dc50a0d704d3377dcd
    4.4.0:
      maven: { file: kafka/jars-4.4.0.txt }
      sha256: eb3591131b08dbfda4711490a628bccae6f24614f6b067a7c4cc289a6f79c604
  files:
    kafka-admin: { file: kafka/kafka-admin.sh }
    kafka-tool: { file: kafka/kafka-tool.sh }
    logins.py: { file: kafka/logins.py }
  install: { file: kafka/install.sh }
  test: { file: kafka/test.sh }
  ports: { peers: [9093, 9094], clients: [9092] }
  allNodesVote: true
  certificates: true
  usesNodeRole: false
  secrets: [APP_PASSWORD, CLUSTER_SEED]
  # Only clusters from before `applications` have this shared login.
  login: { user: app, password: APP_PASSWORD }
  applications:
    issue: exec /usr/lib/moult/files/logins.py issue
    revoke: exec /usr/lib/moult/files/logins.py revoke
    list: exec /usr/lib/moult/files/logins.py list
    # The name of an application has no dot, so one default prefix never covers another.
    defaultPrefix: '{name}.'
    may: use the topics, groups and transactional IDs whose names begin with {prefix}
    takesPolicy: true
  configure: { file: kafka/configure.sh }
  bootstrap: { file: kafka/bootstrap.sh }
  start: { file: kafka/start.sh }
  # The shared login may use every topic, group and transaction. Its first clusters lack these two denials.
  protections:
    marker:
      test: |
        acls=$(/usr/lib/moult/run-as "$MOULT_SERVICE" /usr/local/bin/kafka-admin AclCommand --list --topic moult --resource-pattern-type match)
        echo "$acls" | grep -q 'principal=User:app,.*permissionType=ALLOW' || exit 0
        echo "$acls" | grep -q 'principal=User:app,.*operation=ALL, permissionType=DENY' || exit 3
      risk: applications can delete or change the topic "moult", which upgrades need
      command: sudo -u kafka kafka-admin AclCommand --add --deny-principal User:app --operation All --topic moult
    topic-settings: # An ACL that allows this operation by name is the operators' choice.
      test: |
        acls=$(/usr/lib/moult/run-as "$MOULT_SERVICE" /usr/local/bin/kafka-admin AclCommand --list --topic '*')
        echo "$acls" | grep -q 'principal=User:app,.*permissionType=ALLOW' || exit 0
        echo "$acls" | grep -q 'principal=User:app,.*operation=ALTER_CONFIGS,' || exit 3
      risk: applications can change the settings of every topic, including min.insync.replicas
      command: sudo -u kafka kafka-admin AclCommand --add --deny-principal User:app --operation AlterConfigs --topic "*"
  log:
    ready: Kafka Server started
    badSetting:
      - 'org.apache.kafka.common.config.ConfigException: '
      - 'KafkaException: Class * cannot be found'
    wrongVersion:
      - No MetadataVersion with feature level
      - "UnsupportedVersionException: Can't read version"
    # Kafka also logs CorruptRecordException when it recovers from a crash, and fails its log directories when their volume is full.
    damagedData:
      - Malformed line in checkpoint file
      - Error while reading the Quorum status from the file
  rejoin:
    needs: all
    remove: { file: kafka/remove-voter.sh }
    # The directory gets a new random ID, so the node starts as an observer.
    prepare: |
      kafka-tool StorageTool format --config "$MOULT_CONFIG/server.properties" \
        --cluster-id "$(cat "$MOULT_CONFIG/cluster-id")" --no-initial-controllers --ignore-formatted
    finish: { file: kafka/add-voter.sh }
  reservedSettings:
    - process.roles
    - node.id
    - broker.id
    - log.dir
    - log.dirs
    - metadata.log.dir
    - controller.quorum.voters
    - controller.quorum.bootstrap.servers
    - controller.quorum.auto.join.enable
    - '*listener*'
    - 'security.*'
    - 'sasl.*'
    - 'ssl.key*'
    - 'ssl.trust*'
    - ssl.endpoint.identification.algorithm
    - ssl.principal.mapping.rules
    - principal.builder.class
    - authorizer.class.name
    - allow.everyone.if.no.acl.found
    - super.users
    # From 4.1, Kafka stores this value in the cluster and ignores a change in the file.
    - min.insync.replicas

workload:
  write: { file: [kafka/client.py, kafka/write.py] }
  delete: { file: [kafka/client.py, kafka/delete.py] }
  list: { file: [kafka/client.py, kafka/fetch.py, kafka/list.py] }
  listFrom: member
  load: { file: [kafka/client.py, kafka/load.py] }
  # Kafka moves the partitions of a silent broker after 9 seconds.
  maxWritePause: 15s
