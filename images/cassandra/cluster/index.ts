import {
  baseName,
  clusterImage,
  debianProblems,
  overrideWarnings,
  type Problem,
  type ReservedSettings,
  settingProblems,
  withSource,
} from '@moult/guest-files/internal/cluster';
import {
  denyRoleFiles,
  guestFiles,
  guestFolders,
  guestMasked,
  guestPackages,
  guestUnits,
  runAsProgram,
} from '@moult/guest-files/edition-1';
import type { ImageDefinitionInput, ServiceImages } from '@moult/image-builder';
import { recipeFolder, type ServiceImageRequest } from '@moult/image-builder/internal';
import { cassandraSource } from './sources.js';

const folder = recipeFolder(import.meta.dirname);

const defaultVersion = '5.0.9';

const reserved: readonly ReservedSettings[] = [
  {
    keys: [
      'cluster_name',
      'partitioner',
      '*_tokens',
      'initial_token',
      'allocate_tokens_*',
      'auto_bootstrap',
      'seed_provider',
      'endpoint_snitch',
    ],
    message: 'is set by Moult, which lays out the ring: remove it',
  },
  {
    keys: [
      'listen_*',
      'rpc_address',
      'rpc_interface*',
      'broadcast_*',
      '*storage_port',
      'native_transport_port*',
      'start_native_transport',
    ],
    message: 'is set by Moult, which assigns the addresses: remove it',
  },
  {
    keys: ['*_directory', 'data_file_directories'],
    message: 'is set by Moult, which keeps all data on the data volume: remove it, and use volume',
  },
  {
    keys: ['authenticator', 'authorizer', 'role_manager', '*_encryption_options'],
    message: 'is set by Moult, which manages the certificates and the roles: remove it',
  },
  {
    keys: ['storage_compatibility_mode'],
    message: `is part of service.version: use ${defaultVersion}+cassandra-4, ${defaultVersion}+upgrading or ${defaultVersion}`,
  },
];

function versionProblems(version: string): readonly Problem[] {
  if (/^(4\.1\.\d+|5\.0\.\d+(\+(cassandra-4|upgrading))?)$/.test(version)) return [];
  const message = `must be an exact version of 4.1 or 5.0, such as ${defaultVersion}; a version of 5.0 may end with +cassandra-4 or +upgrading`;
  return [{ key: 'service.version', message }];
}

/** Cassandra 4.1 needs Java 11, which only Debian 11 has. Cassandra 5 runs on Debian 12 with Java 17. */
function platformOf({ version }: ServiceImageRequest): { readonly debian: number; readonly java: number } {
  return version.startsWith('4.') ? { debian: 11, java: 11 } : { debian: 12, java: 17 };
}

function warnings(request: ServiceImageRequest): readonly string[] {
  const unsupported = 'Cassandra 4.1 runs on Debian 11, whose support ended on 2026-08-31. Upgrade to 5.0.';
  return [
    ...(platformOf(request).debian === 11 ? [unsupported] : []),
    ...overrideWarnings(request.settings, [
      ['disk_failure_policy', 'stop', 'keeps a node with a failed disk from serving old data'],
      ['default_keyspace_rf', 3, 'lets a keyspace keep its quorum while a node is replaced'],
      ['dynamic_snitch', false, 'lets a rehearsal read each replica'],
    ]),
  ];
}

/** Safety rule: a node acknowledges only writes that are on its disk, unless the definition configures the commit log itself. */
function listSyncFiles({ settings }: ServiceImageRequest): readonly { from: string; to: string }[] {
  if (Object.keys(settings).some((key) => key.startsWith('commitlog_sync'))) return [];
  return [{ from: 'service/files/synced-writes.json', to: '/usr/lib/moult/synced-writes.json' }];
}

function recipeOf(request: ServiceImageRequest): ImageDefinitionInput {
  const { debian, java } = platformOf(request);
  const base = baseName(request, debian);
  const programs = ['cassandra-configure', 'cassandra-run', 'cassandra-stopped'];
  return {
    name: 'cassandra',
    version: request.version.replace('+', '-'),
    // Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's.
    base: { name: base, owners: ['136693071363', 'amazon'] },
    installsUpdates: true,
    parameters: {
      PACKAGES: [...guestPackages, `openjdk-${String(java)}-jre-headless`].join(' '),
      UNITS: guestUnits.join(' '),
      MASKED: guestMasked.join(' '),
    },
    sources: [cassandraSource(request.version)],
    folders: { ...guestFolders, service: folder },
    files: [
      ...guestFiles({ base }),
      ...denyRoleFiles('cassandra'),
      runAsProgram,
      ...programs.map((name) => ({
        from: `service/files/${name}`,
        to: `/usr/lib/moult/${name}`,
        mode: 0o755,
      })),
      { from: 'service/files/service.sh', to: '/usr/lib/moult/service.sh' },
      ...listSyncFiles(request),
      { from: 'service/files/nodetool', to: '/usr/local/bin/nodetool', mode: 0o755 },
      { from: 'service/files/logback.xml', to: '/etc/cassandra/logback.xml' },
      { from: 'service/files/cassandra.service', to: '/etc/systemd/system/cassandra.service' },
    ],
    provision: [{ script: 'service/install.sh' }],
    tests: [{ script: 'service/test-node.sh' }],
    testUserData:
      '#!/bin/sh\n# moult environment=image-test\n# moult cluster=cassandra\n# moult node=cassandra-0\n',
  };
}

/** The image recipe for Cassandra clusters. */
export const images: ServiceImages = {
  defaultVersion,
  testedVersions: ['4.1.10', '5.0.8', '5.0.9'],
  supports: ['debian', 'source'],
  series: { '4.1': {}, '5.0': {} },
  // 16 GiB of memory give a heap of about 8 GiB. The publisher's minimum is 8 GiB of memory.
  production: { instanceType: 'm7i.xlarge', volumeGiB: 200, minMemoryGiB: 8, minVolumeGiB: 20 },
  warnings,
  problems: (request) => [
    ...versionProblems(request.version),
    ...debianProblems(request, [platformOf(request).debian]),
    ...settingProblems(request.settings, reserved),
  ],
  image: (request) => {
    const recipe = recipeOf(request);
    // Cassandra needs no separate arm64 source, because its jars are the same for every architecture.
    return {
      ...clusterImage(recipe, request, { folder, arm64: {}, kernel: true }),
      sources: withSource(recipe, request).sources ?? [],
      // Run `test-settings.sh` even if the user gave no settings: it starts Cassandra, which also proves that it runs on the base image.
      tests: [...recipe.tests, { script: 'service/test-settings.sh' }],
    };
  },
};
