import { arm64 as etcdPackages } from '@moult/etcd-images/internal';
import {
  addFence,
  type Arm64Packages,
  baseName,
  clusterImage,
  overrideWarnings,
  type Problem,
  type ReservedSettings,
  settingProblems,
} from '@moult/guest-files/internal/cluster';
import type { ImageDefinitionInput, ServiceImages } from '@moult/image-builder';
import { recipeFolder, type ServiceImageRequest } from '@moult/image-builder/internal';
import { postgresImage } from '../recipe/index.js';
import { addArchive } from './archive.js';
import { addQuickRecovery } from './recovery.js';
import { addSlotFetcher } from './slots.js';
import { chooseDebian, chooseSources, extensionPackages, majorOf, publishedPackage } from './sources.js';

const defaultVersion = '18.7';

/** The supported major versions, with the final releases of https://www.postgresql.org/support/versioning/ */
const series = {
  15: { endOfLife: '2027-11-11' },
  16: { endOfLife: '2028-11-09' },
  17: { endOfLife: '2029-11-08' },
  18: { endOfLife: '2030-11-14' },
};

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
  'patroni 4.1.5-2': 'all',
  'python3-ydiff 1.4.2-1': 'all',
  'postgresql-15 15.18-0+deb12u1': '3292892a851f0e8c8b52597bb8348fcc36991aa4d1c7de3b075694df009ea4fb',
  'postgresql-15 15.20-0+deb12u1': '50222ef763ffe49b211ff61dd0d2b6eb7e46f77fe71b15e270e355827fcebdd6',
  'postgresql-17 17.12-0+deb13u1': '7d89ed7e3b0a746697db80257d8e5cbf1e7efe421f60b46400eaaa50712e3399',
  'postgresql-client-15 15.18-0+deb12u1': '06559d42ee971439e6def8e4359e84577455f3172214b78bcb7d2a3ab74f9efd',
  'postgresql-client-15 15.20-0+deb12u1': '2de005b35ae2769c37bd2361452be0ee64b2d61b1f53424f90c962bb72c42211',
  'postgresql-client-17 17.12-0+deb13u1': 'a88feef6dc8e219b1294c8dbc551bdd393d7a91eba9dc01271b7a3f603e50393',
};

function softwareProblems({
  version,
  upgradeFrom,
  debian = 13,
  extensions = [],
}: ServiceImageRequest): readonly Problem[] {
  const majors = Object.keys(series).join(', ');
  const found: Problem[] = [];
  if (!/^\d+\.(0|[1-9]\d*)$/.test(version) || !(majorOf(version) in series))
    found.push({
      key: 'service.version',
      message: `must be an exact release of ${majors}, such as ${defaultVersion}`,
    });
  if (upgradeFrom !== undefined && !(upgradeFrom in series && upgradeFrom < Number(majorOf(version))))
    found.push({
      key: 'service.upgradeFrom',
      message: `must be one of ${majors}, and an older major version than service.version`,
    });
  if (debian !== 12 && debian !== 13) found.push({ key: 'image.debian', message: 'must be 12 or 13' });
  const known = Object.keys(extensionPackages);
  for (const name of extensions.filter((one) => !known.includes(one))) {
    const message = `has ${name}, but takes only ${known.join(' and ')}: PostgreSQL's own extensions are always installed, and image.scripts can install others`;
    found.push({ key: 'service.extensions', message });
  }
  return found;
}

function addExtensions(recipe: ImageDefinitionInput, request: ServiceImageRequest): ImageDefinitionInput {
  if (request.extensions === undefined) return recipe;
  const { url, suite, key } = publishedPackage(request, 'postgis');
  return {
    ...recipe,
    parameters: { ...recipe.parameters, PUBLISHER_SUITE: `${url} ${suite}`, PUBLISHER_KEY: key },
    provision: [...(recipe.provision ?? []), { script: 'service/install-extensions.sh' }],
  };
}

function problems(request: ServiceImageRequest): readonly Problem[] {
  const { settings } = request;
  return [
    ...softwareProblems(request),
    ...settingProblems(settings, reserved),
    ...Object.entries(settings)
      .filter(([, value]) => typeof value === 'object')
      .map(([name]) => ({
        key: `service.settings.${name}`,
        message: 'must be a string, a number or a boolean: write a list as one comma-separated string',
      })),
    ...Object.entries(settings)
      .filter(([, value]) => typeof value === 'string' && /[\n\r]/.test(value))
      .map(([name]) => ({ key: `service.settings.${name}`, message: 'must not contain a line break' })),
  ];
}

/** The image recipe for PostgreSQL clusters. */
export const images: ServiceImages = {
  defaultVersion,
  testedVersions: ['15.18', '15.20', '17.9', '17.10', '17.12', '18.6'],
  supports: ['debian', 'extensions', 'source', 'upgradeFrom'],
  series,
  production: { instanceType: 'm7i.large', volumeGiB: 100, minMemoryGiB: 8, minVolumeGiB: 20 },
  problems,
  warnings: ({ settings }) =>
    overrideWarnings(settings, [
      ['hot_standby_feedback', 'on', 'lets the index check finish on a standby'],
      [
        'max_slot_wal_keep_size',
        'of a quarter of the volume',
        "keeps an absent member's WAL from filling it",
      ],
    ]),
  image: (request) => {
    const base = baseName(request, chooseDebian(request));
    const server = postgresImage({ version: request.version, base, sources: chooseSources(request) });
    const recipe = addQuickRecovery(addSlotFetcher(addArchive(addExtensions(server, request))));
    const image = clusterImage(recipe, request, {
      folder: recipeFolder(import.meta.dirname),
      arm64,
      kernel: true,
    });
    const parameters = { ...image.parameters, UPGRADE_FROM: String(request.upgradeFrom ?? '') };
    // The configuration test also covers the extensions, so it runs without settings too.
    return addFence({
      ...image,
      parameters,
      tests: [...recipe.tests, { script: 'service/test-settings.sh' }],
    });
  },
};
