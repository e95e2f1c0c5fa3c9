import { etcdDiagnostics } from '@moult/etcd-probe/internal';
import type { UnitDiagnostics } from '@moult/service';

/** The prefixes of PostgreSQL's and Patroni's lines. Patroni keeps running while PostgreSQL fails, so every pattern is anchored. */
const server = String.raw`^[\d-]+ [\d:.]+ \w+ \[\d+\] `;
const patroni = String.raw`^[\d-]+ [\d:,]+ `;

const damage = [
  'could not locate a valid checkpoint record',
  'could not locate required checkpoint record',
  'incorrect checksum in control file',
  'invalid page in block',
  'WAL contains references to invalid pages',
  'replication checkpoint has wrong',
  'relation mapping file .* contains (invalid data|incorrect checksum)',
].join('|');

/** The causes that the log of Patroni and PostgreSQL shows. */
export const diagnostics: UnitDiagnostics = {
  unit: 'postgres',
  ready: new RegExp(
    `${server}LOG: +(database system is ready to accept|redo starts at|started streaming WAL|restored log file)`,
  ),
  error: new RegExp(`${server}(FATAL|PANIC): +(?! |the database system is )|${patroni}CRITICAL: `),
  quote: (line) => line.replace(new RegExp(`${server}|${patroni}`), ''),
  signatures: [
    {
      pattern: new RegExp(
        `${server}(FATAL: +configuration file .* contains errors|FATAL: +could not load .*pg_hba|FATAL: +could not access file)`,
      ),
      alsoWhile: 'running',
      kind: 'bad-setting',
      message: 'PostgreSQL rejects its settings',
      remedy: {
        instruction:
          'Correct the setting that its log names. ALTER SYSTEM writes to the data volume, so a new machine would keep it.',
      },
    },
    {
      pattern: /is of PostgreSQL \d+, which this image does not have/,
      kind: 'wrong-version',
      message: 'its image lacks the version of its data',
    },
    {
      pattern: /must be a regular file that contains only a major version of PostgreSQL/,
      kind: 'blocked',
      message: 'a file that records the version of its data is invalid',
      remedy: {
        instruction:
          'Moult never writes such a file, so find out who did. Then give it the content that it has on the other nodes, as the user postgres.',
      },
    },
    {
      pattern: /^(pg_controldata: )?warning: calculated CRC checksum does not match/i,
      kind: 'damaged-data',
      message: 'its control file is damaged',
    },
    {
      pattern: new RegExp(`${server}(FATAL|PANIC): +(${damage})`),
      alsoWhile: 'running',
      kind: 'damaged-data',
      message: 'its data is damaged',
    },
    {
      pattern: /^archive: the archive lacks \w+$/,
      alsoWhile: 'running',
      kind: 'stale-data',
      message: 'neither the primary nor the archive has the WAL that it needs',
    },
    // Safety rule: this precedes the primary's refusal, because an archive that cannot be read now may still have the WAL.
    {
      pattern: /^archive: cannot fetch \w+$/,
      alsoWhile: 'running',
      kind: 'blocked',
      message: 'it needs WAL from the archive, which it cannot read',
      remedy: {
        instruction: "Check the node's access to the archive's bucket. The member then catches up by itself.",
      },
    },
    {
      pattern: new RegExp(
        `${server}FATAL: +could not receive data from WAL stream: ERROR: +requested WAL segment \\w+ has already been removed`,
      ),
      alsoWhile: 'running',
      kind: 'stale-data',
      message: 'the primary has removed the WAL that it needs',
    },
    {
      pattern: new RegExp(
        `${patroni}ERROR: postmaster is not running|${server}LOG: +(aborting startup|shutting down) due to startup process failure`,
      ),
      alsoWhile: 'running',
      kind: 'crashing',
      message: 'PostgreSQL keeps failing to start',
    },
  ],
};

/** The causes that the log of Patroni's etcd shows. Safety rule: damage there does not disqualify the database beside it. */
export const lockServerDiagnostics: UnitDiagnostics = {
  ...etcdDiagnostics,
  signatures: etcdDiagnostics.signatures.map((signature) => {
    if (signature.kind !== 'damaged-data' && signature.kind !== 'stale-data') return signature;
    const instruction =
      "Only Patroni's etcd is affected, and the database may be intact. If most nodes have this error, decide which one has the newest data, and name it in restore --from-survivor NODE.";
    return { ...signature, sparesData: true, remedy: { instruction } };
  }),
};
