import type { UnitDiagnostics } from '@moult/service';

/** The causes that Cassandra's log shows. */
export const diagnostics: UnitDiagnostics = {
  unit: 'cassandra',
  ready: /Starting listening for CQL clients/,
  error: /^ERROR |^Exception \(|^(Caused by: )?[a-z][\w.$]+(Exception|Error)\b/,
  signatures: [
    {
      pattern:
        /ConfigurationException|Invalid yaml|^Unrecognized (VM )?option|^Invalid (maximum|initial) heap size/,
      kind: 'bad-setting',
      message: 'Cassandra rejects its settings',
    },
    {
      pattern: /Detected unreadable sstables|Incompatible SSTable found|UnsupportedClassVersionError/,
      kind: 'wrong-version',
      message: 'this version of Cassandra cannot use the data',
    },
    {
      pattern:
        /^(Caused by: )?org\.apache\.cassandra\.[\w.$]*(CorruptSSTableException|CommitLogRe(ad|play)Exception: (Could not read commit log descriptor|Mutation (size )?checksum failure|Encountered bad header))/,
      kind: 'damaged-data',
      message: 'its data is damaged',
    },
    {
      pattern: /^INFO \[[^\]]*\] StorageService: DRAINED/,
      alsoWhile: 'running',
      kind: 'blocked',
      message: 'it was drained, and serves nothing until it restarts',
      remedy: {
        instruction: 'Unless it is drained on purpose, restart Cassandra.',
        command: { via: 'ssh', words: ['sudo', 'systemctl', 'restart', 'cassandra'] },
      },
    },
    {
      pattern: /^ERROR \[[^\]]*\] StorageService: Stopping native transport/,
      alsoWhile: 'running',
      kind: 'blocked',
      message: 'it has stopped serving after a disk error',
      remedy: {
        instruction: 'Restart Cassandra. If the error persists, status then shows it.',
        command: { via: 'ssh', words: ['sudo', 'systemctl', 'restart', 'cassandra'] },
      },
    },
    {
      pattern: /^INFO \[RMI [^\]]*\] \w+: Stop listening for CQL clients/,
      alsoWhile: 'running',
      kind: 'blocked',
      message: 'its client port was closed with nodetool',
      remedy: {
        instruction: 'Unless this is intended, open the port again.',
        command: { via: 'ssh', words: ['sudo', 'nodetool', 'enablebinary'] },
      },
    },
  ],
};
