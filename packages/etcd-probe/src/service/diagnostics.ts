import type { UnitDiagnostics } from '@moult/service';

/** The causes that etcd's log shows. */
export const etcdDiagnostics: UnitDiagnostics = {
  unit: 'etcd',
  ready: /ready to serve client requests/,
  error: /^\{"level":"(error|fatal|panic)"|^(panic|fatal error): |"msg":"failed to verify flags"/,
  // The other fields of a JSON line may hold keys and values.
  quote: (line) => {
    const fields = [...line.matchAll(/"(?:msg|error)":"((?:[^"\\]|\\.)*)/g)].map(([, text]) => text);
    return fields.length === 0 ? line : fields.join(': ');
  },
  signatures: [
    {
      pattern: /failed to verify flags|error verifying flags|flag provided but not defined/,
      kind: 'bad-setting',
      message: 'etcd rejects its settings',
    },
    {
      pattern: /invalid downgrade|cluster cannot be downgraded|failed to validate schema|version mismatch/i,
      kind: 'wrong-version',
      message: "this version of etcd cannot use the cluster's data",
    },
    {
      pattern:
        /^\{"level":"warn","ts":"[^"]*","caller":"[^"]*","msg":"server error","error":"the member has been permanently removed/,
      alsoWhile: 'stopped',
      kind: 'stale-data',
      message: 'its etcd member was removed from the cluster',
    },
    {
      pattern:
        /^(\{"level":"(fatal|panic)"|panic: ).*(invalid database|checksum error|crc mismatch|invalid freelist|failed to get all reachable pages|page \d+ already freed|failed to find database snapshot|wal: max entry size|wal: file not found|raft log corrupted|found data inconsistency with peers)/,
      kind: 'damaged-data',
      message: "etcd's data is damaged",
    },
  ],
};
