import type { UnitDiagnostics } from '@moult/service';

const commitLogError = String.raw`^(Caused by: )?org\.apache\.cassandra\.[\w.$]*CommitLogRe(ad|play)Exception: `;

const folder = '/var/lib/moult/data/cassandra';

/** Moves the segments that have only zero bytes out of the commit log. They are kept, because an I/O error would make one look blank. */
const moveBlankSegments = String.raw`cd / && sudo -u cassandra find ${folder}/commitlog -name "CommitLog-*.log" -readable ! -exec grep -qaP "[^\x00]" {} ";" -exec mv -t ${folder} {} +`;

const discardSegment =
  'move the segment that the error names out of its folder, and restart Cassandra. Its data repair then copies the writes from other replicas.';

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
      pattern: /^(Caused by: )?org\.apache\.cassandra\.[\w.$]*CorruptSSTableException/,
      kind: 'damaged-data',
      message: 'its data is damaged',
    },
    // Safety rule: the commit log does not count as damaged data. Full disks or a power loss spoil it on many nodes at once, but no table.
    {
      pattern: new RegExp(`${commitLogError}Could not read commit log descriptor`),
      kind: 'blocked',
      message: 'a segment of its commit log has no header',
      remedy: {
        instruction: `A full disk leaves blank segments, which the next command moves aside. If the error remains, ${discardSegment}`,
        command: { via: 'ssh', words: [`${moveBlankSegments} && sudo systemctl restart cassandra`] },
      },
    },
    {
      pattern: new RegExp(`${commitLogError}(Mutation (size )?checksum failure|Encountered bad header)`),
      kind: 'blocked',
      message: 'a segment of its commit log is damaged',
      remedy: { instruction: `Its tables may be intact. To keep them, ${discardSegment}` },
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
