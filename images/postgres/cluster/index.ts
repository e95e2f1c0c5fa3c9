import { arm64 as etcdPackages } from '@moult/etcd-images/cluster';
import {
  type Arm64Packages,
  baseName,
  clusterImage,
  type Problem,
  type ReservedSettings,
  settingProblems,
} from '@moult/guest-files/cluster';
import { recipeFolder, type ServiceImageRequest, type ServiceImages } from '@moult/image-builder';
import { debianPostgres, postgresImage } from '../shared-1/index.js';
import { addArchive } from './archive.js';

type Version = keyof typeof debianPostgres;

/** The Debian release whose libraries each version is installed with. */
const debianRelease: Readonly<Record<Version, number>> = { '15.18': 12, '15.20': 13, '17.12': 13 };

const reserved: readonly ReservedSettings[] = [
  {
    // https://patroni.readthedocs.io/en/latest/patroni_configuration.html#postgresql-parameters-controlled-by-patroni
    keys: [
      'max_connections',
      'max_locks_per_transaction',
      'max_prepared_transactions',
      'max_replication_slots',
      'max_wal_senders',
      'max_worker_processes',
      'track_commit_timestamp',
      'wal_keep_size',
      'wal_level',
    ],
    message: 'must be the same on all nodes: move it to clusterSettings',
  },
  {
    keys: ['listen_addresses', 'port', 'unix_socket_*', 'cluster_name'],
    message:
      'is set by Moult, which assigns the addresses: remove it, and use network, clients or monitoring.ports',
  },
  {
    keys: ['data_directory', 'config_file', 'external_pid_file', 'include*', 'fsync', 'full_page_writes'],
    message: 'is set by Moult, which keeps the data durable on the data volume: remove it, and use volume',
  },
  {
    keys: ['ssl', 'ssl_*_file', 'hba_file', 'ident_file', 'password_encryption'],
    message: 'is set by Moult, which manages the certificates and the authentication methods: remove it',
  },
  {
    keys: [
      'hot_standby',
      'wal_log_hints',
      'synchronous_commit',
      'synchronous_standby_names',
      'primary_*',
      'promote_trigger_file',
      'recovery_target*',
      'recovery_min_apply_delay',
      'restore_command',
      'default_transaction_read_only',
    ],
    message: 'is set by Moult and Patroni, whose failover depends on synchronous replication: remove it',
  },
];

const arm64: Arm64Packages = {
  ...etcdPackages,
  'patroni 4.0.7-3~deb13u1': 'all',
  'python3-ydiff 1.4.2-1': 'all',
  'postgresql-15 15.18-0+deb12u1': '3292892a851f0e8c8b52597bb8348fcc36991aa4d1c7de3b075694df009ea4fb',
  'postgresql-15 15.20-0+deb12u1': '50222ef763ffe49b211ff61dd0d2b6eb7e46f77fe71b15e270e355827fcebdd6',
  'postgresql-17 17.12-0+deb13u1': '7d89ed7e3b0a746697db80257d8e5cbf1e7efe421f60b46400eaaa50712e3399',
  'postgresql-client-15 15.18-0+deb12u1': '06559d42ee971439e6def8e4359e84577455f3172214b78bcb7d2a3ab74f9efd',
  'postgresql-client-15 15.20-0+deb12u1': '2de005b35ae2769c37bd2361452be0ee64b2d61b1f53424f90c962bb72c42211',
  'postgresql-client-17 17.12-0+deb13u1': 'a88feef6dc8e219b1294c8dbc551bdd393d7a91eba9dc01271b7a3f603e50393',
};

function isSupported(version: string): version is Version {
  return Object.hasOwn(debianRelease, version);
}

function problems({ version, settings }: ServiceImageRequest): readonly Problem[] {
  const versions = `must be one of ${Object.keys(debianRelease).join(', ')}`;
  return [
    ...(isSupported(version) ? [] : [{ key: 'service.version', message: versions }]),
    ...settingProblems(settings, reserved),
    ...Object.entries(settings)
      .filter(([, value]) => typeof value === 'object')
      .map(([name]) => ({
        key: `service.settings.${name}`,
        message: 'must be a string, a number or a boolean: write a list as one comma-separated string',
      })),
  ];
}

/** The image recipe for PostgreSQL clusters. */
export const images: ServiceImages = {
  defaultVersion: '17.12',
  problems,
  image: (request) => {
    const { version } = request;
    if (!isSupported(version)) throw new Error(`PostgreSQL ${version} is not supported.`);
    const base = baseName(request, debianRelease[version]);
    const recipe = postgresImage({ version, base, sources: debianPostgres[version] });
    return clusterImage(addArchive(recipe), request, {
      folder: recipeFolder(import.meta.dirname),
      arm64,
    });
  },
};
