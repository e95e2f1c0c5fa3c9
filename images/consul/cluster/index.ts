import {
  type Arm64Packages,
  baseName,
  clusterImage,
  debianProblems,
  type ReservedSettings,
  settingProblems,
  versionProblems,
} from '@moult/guest-files/internal/cluster';
import type { ServiceImages } from '@moult/image-builder';
import { recipeFolder } from '@moult/image-builder/internal';
import { flattenBlocks, nestBlocks } from './blocks.js';
import { consulImage } from '../recipe/index.js';

const defaultVersion = '2.1.0';

/** The name of a block matches only a value that is no object, because the settings in a block are named by their paths. */
const reserved: readonly ReservedSettings[] = [
  {
    keys: [
      'server',
      'node_name',
      'node_id',
      'disable_host_node_id',
      'datacenter',
      'primary_datacenter',
      'bootstrap*',
      'retry_join',
      'start_join',
      'non_voting_server',
      'read_replica',
    ],
    message:
      'is set by Moult, which manages the membership: remove it, and use nodes for the size of the cluster',
  },
  {
    keys: [
      'bind_addr',
      'advertise_addr',
      'advertise_addr_ipv*',
      'client_addr',
      'serf_lan',
      'addresses',
      'ports',
      ...['dns', 'grpc', 'grpc_tls', 'http', 'https', 'serf_lan', 'server'].map((name) => `ports.${name}`),
      'domain',
    ],
    message:
      'is set by Moult, which assigns the addresses: remove it, and use network, clients or monitoring.ports',
  },
  {
    keys: ['data_dir'],
    message: 'is set by Moult, which keeps the data on the data volume: remove it, and use volume',
  },
  {
    keys: [
      ...['ca_file', 'ca_path', 'cert_file', 'key_file', 'use_auto_cert', 'verify_*'].map(
        (name) => `tls.*.${name}`,
      ),
      'tls',
      'verify_*',
      'ca_file',
      'ca_path',
      'cert_file',
      'key_file',
      'auto_encrypt',
      'auto_config',
      'encrypt*',
      'disable_keyring_file',
      'acl',
      'acl.enabled',
      'acl.default_policy',
      'acl.down_policy',
      'acl.enable_token_persistence',
      'acl.tokens*',
      'acl_*',
    ],
    message:
      'is set by Moult, which manages the certificates, keys and ACLs: remove it, and use authentication',
  },
  {
    keys: ['license_path'],
    message: 'is set by Moult: remove it, and store the license as the secret "license" of the cluster',
  },
  {
    keys: [
      'leave_on_terminate',
      'skip_leave_on_interrupt',
      'autopilot.redundancy_zone_tag',
      'autopilot.upgrade_version_tag',
      'performance.raft_multiplier',
      'raft_protocol',
    ],
    message:
      'is set by Moult, whose rolling upgrades depend on how servers stop and elect a leader: remove it',
  },
];

const arm64: Arm64Packages = {
  'consul 1.8.7+dfsg1-2+b3': '7318cfa77a7ba6f71dd096e44353279de246ffc6561216ace42353685dcf8255',
};

/** The Community Edition supports its three latest series, so 1.8 to 1.21 have ended: https://endoflife.date/consul */
const series = Object.fromEntries(
  Array.from({ length: 14 }, (_, at) => `1.${String(at + 8)}`).map((name) => [name, { endOfLife: 'past' }]),
);

/** The image recipe for Consul clusters. */
export const images: ServiceImages = {
  defaultVersion,
  testedVersions: ['1.7.3', '1.8.7', '1.9.17', '1.10.1', '1.14.11'],
  supports: ['debian', 'source'],
  series,
  production: { instanceType: 'm7i.large', volumeGiB: 100, minMemoryGiB: 8, minVolumeGiB: 10 },
  checksums: {
    'https://releases.hashicorp.com/consul/1.10.1/consul_1.10.1_linux_amd64.zip': {
      sha256: 'abd9a7696e2eeed66fdb28965c220a2ba45ee5cd79ff263557f5392291aab730',
      accordingTo: '@moult/consul-images',
    },
    'https://releases.hashicorp.com/consul/2.1.0/consul_2.1.0_linux_amd64.zip': {
      sha256: 'a9c9cdf1ed93bd29a9671b02e5433131f3f777bab16c076fcef712a2820bfe33',
      accordingTo: '@moult/consul-images',
    },
  },
  problems: (request) => [
    ...versionProblems(request.version, { from: '1.8', to: '2.1', example: defaultVersion }),
    ...debianProblems(request, [12, 13]),
    ...settingProblems(flattenBlocks(request.settings), reserved),
  ],
  warnings: ({ settings }) =>
    'autopilot' in nestBlocks(settings)
      ? [
          'Consul reads service.settings.autopilot only when a cluster is created. To change a running cluster, use consul operator autopilot set-config.',
        ]
      : [],
  image: (request) => {
    // An image's version cannot contain the "+" of "2.1.0+ent".
    const version = request.version.replaceAll('+', '-');
    const recipe = consulImage({ version, base: baseName(request, 12), consul: request.version });
    return clusterImage(
      recipe,
      { ...request, settings: nestBlocks(request.settings) },
      { folder: recipeFolder(import.meta.dirname), arm64 },
    );
  },
};
