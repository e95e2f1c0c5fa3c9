/** Parameters that `clusterSettings` does not take, and why. A `*` matches any text. */
interface Refusal {
  readonly names: readonly string[];
  readonly message: string;
}

const refusals: readonly Refusal[] = [
  {
    // Patroni prefers the parameters of its local configuration, which the image generates, to the cluster's.
    names: ['shared_buffers', 'max_wal_size', 'max_slot_wal_keep_size', 'hot_standby_feedback', 'jit'],
    message: 'is set by the image, which would override it: move it to service.settings',
  },
  {
    // A library that is missing on the nodes would keep every session out, those of Patroni and Moult too.
    names: ['session_preload_libraries', 'local_preload_libraries', 'dynamic_library_path'],
    message: 'names files of the image: move it to service.settings, which the image test loads',
  },
  {
    // Cluster settings follow a restore, which must not write to the archive of its source.
    names: ['archive_*'],
    message:
      'belongs to the WAL archive, which a restore must turn off: use pointInTimeRecovery or service.settings',
  },
  {
    names: ['listen_addresses', 'port', 'unix_socket_*', 'cluster_name'],
    message: 'is set by Moult, which assigns the addresses: remove it',
  },
  {
    names: ['data_directory', 'config_file', 'external_pid_file', 'include*', 'fsync', 'full_page_writes'],
    message: 'is set by Moult, which keeps the data durable on the data volume: remove it',
  },
  {
    names: ['ssl', 'ssl_*_file', 'hba_file', 'ident_file', 'password_encryption'],
    message: 'is set by Moult, which manages the certificates and the authentication methods: remove it',
  },
  {
    // A reload reports such a value as applied even if the next start fails on it.
    names: ['ssl_*', 'log_directory'],
    message:
      'is checked only when PostgreSQL starts: move it to service.settings, which reaches one node at a time',
  },
  {
    names: [
      'hot_standby',
      'wal_log_hints',
      'wal_receiver_status_interval',
      'synchronous_commit',
      'synchronous_standby_names',
      'primary_*',
      'promote_trigger_file',
      'recovery_target*',
      'recovery_end_command',
      'recovery_min_apply_delay',
      'restore_command',
      'default_transaction_read_only',
      'transaction_read_only',
      'transaction_isolation',
      'transaction_deferrable',
    ],
    message: 'is set by Moult and Patroni, whose failover depends on synchronous replication: remove it',
  },
  {
    names: ['failsafe_mode'],
    message:
      'must stay off, because undoing a major upgrade relies on a primary that demotes itself: remove it',
  },
  {
    names: ['loop_wait', 'synchronous_mode*', 'synchronous_node_count', 'member_slots_ttl', 'pause'],
    message: 'is a setting of Patroni that Moult depends on: remove it',
  },
  {
    names: ['slots', 'ignore_slots', 'logicalslots'],
    message: 'is not a parameter: use the key logicalSlots of the definition',
  },
];

/** PostgreSQL's own libraries, which every image has. A later image could lack any other, and then not start. */
const ownLibraries: readonly string[] = [
  'auth_delay',
  'auto_explain',
  'passwordcheck',
  'pg_prewarm',
  'pg_stat_statements',
];

function hasOtherLibrary(list: string): boolean {
  return (list.match(/[^\s,"]+/g) ?? []).some((library) => !ownLibraries.includes(library));
}

/** Why `clusterSettings` does not take a parameter with this value, or null if it does. Pure. */
export function findRefusal(name: string, value: string): string | null {
  if (!/^[a-z_][\w$]*(\.[a-z_][\w$]*)*$/.test(name)) return 'is not the name of a parameter';
  if (/\p{Cc}/u.test(value)) return 'must be one line of text';
  if (name === 'default_transaction_isolation' && /serializable/i.test(value))
    return 'cannot be serializable, which a standby refuses for every query: set it with ALTER ROLE';
  if (name === 'shared_preload_libraries' && hasOtherLibrary(value))
    return `takes only ${ownLibraries.join(', ')}: for other libraries, move it to service.settings`;
  const matches = (pattern: string): boolean => new RegExp(`^${pattern.replace('*', '.*')}$`).test(name);
  return refusals.find(({ names }) => names.some(matches))?.message ?? null;
}
