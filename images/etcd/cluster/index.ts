import {
  baseName,
  clusterImage,
  debianProblems,
  overrideWarnings,
  type Problem,
  type ReservedSettings,
  settingProblems,
  versionProblems,
} from '@moult/guest-files/internal/cluster';
import type { ServiceImages } from '@moult/image-builder';
import { recipeFolder, type ServiceImageRequest } from '@moult/image-builder/internal';
import { arm64 } from '../recipe/arm64.js';
import { etcdImage } from '../recipe/etcd-image.js';
import type { debianEtcd } from '../recipe/etcd-sources.js';

const defaultVersion = '3.6.18';

const reserved: readonly ReservedSettings[] = [
  {
    keys: [
      'name',
      'initial-*',
      'discovery*',
      'proxy*',
      'force-new-cluster',
      'strict-reconfig-check',
      'config-file',
    ],
    message:
      'is set by Moult, which manages the membership: remove it, and use nodes for the size of the cluster',
  },
  {
    keys: ['listen-*', 'advertise-*', 'enable-grpc-gateway'],
    message:
      'is set by Moult, which assigns the addresses: remove it, and use network, clients or monitoring.ports',
  },
  {
    keys: ['data-dir', 'wal-dir', 'unsafe-no-fsync'],
    message: 'is set by Moult, which keeps the data durable on the data volume: remove it, and use volume',
  },
  {
    keys: [
      '*-transport-security',
      '*cert-*',
      '*key-file',
      '*ca-file',
      '*auto-tls',
      '*skip-client-san-verification',
    ],
    message: 'is set by Moult, which issues the certificates: remove it, and use authentication',
  },
  {
    keys: ['heartbeat-interval', 'election-timeout', 'pre-vote'],
    message: 'is set by Moult, whose health checks depend on the election timing: remove it',
  },
];

/** This listener has no authentication, and serves only metrics and health. Its port is closed unless `monitoring.ports` opens it. */
const metricsListener = { 'listen-metrics-urls': 'http://0.0.0.0:2381' };

/** The newest Debian package that is not newer than the version, preferably of the same minor version. */
function fallbackFor(version: string): keyof typeof debianEtcd {
  if (version.startsWith('3.4.')) return '3.4.23';
  return version.localeCompare('3.5.30', 'en', { numeric: true }) < 0 ? '3.5.16' : '3.5.30';
}

const noAuthentication = {
  key: 'authentication',
  message: 'must be false for etcd 3.4, which cannot be upgraded with authentication. Or use 3.5 or later',
};

const corruptionCheck = 'experimental-initial-corrupt-check';

function gateProblems({
  settings: { 'feature-gates': gates = '' },
}: ServiceImageRequest): readonly Problem[] {
  const message = "must be a string like 'A=true,B=false'";
  return typeof gates === 'string' ? [] : [{ key: 'service.settings.feature-gates', message }];
}

function warnings({ settings }: ServiceImageRequest): readonly string[] {
  const { 'feature-gates': gates, 'auto-compaction-retention': retention = '1h' } = settings;
  const joining = 'keeps a corrupt member from joining';
  // In the mode `revision`, etcd reads a retention of one hour as 3.6e12 revisions.
  const rules = [
    [true, corruptionCheck, true, joining],
    [
      /InitialCorruptCheck\s*=\s*[f0]/i.test(String(gates)),
      'feature-gates',
      'InitialCorruptCheck=true',
      joining,
    ],
    [
      /^0*[hms]?$/.test(String(retention)),
      'auto-compaction-retention',
      '1h',
      'keeps the data below its quota',
    ],
    [/\D/.test(String(retention)), 'auto-compaction-mode', 'periodic', 'a retention by time needs'],
  ] as const;
  return overrideWarnings(
    settings,
    rules.flatMap(([applies, ...rule]) => (applies ? [rule] : [])),
  );
}

/** The image recipe for etcd clusters. */
export const images: ServiceImages = {
  defaultVersion,
  testedVersions: ['3.4.23', '3.5.16', '3.5.30', '3.5.36', '3.6.17', '3.6.18', '3.7.4'],
  supports: ['debian', 'source'],
  // https://endoflife.date/etcd
  series: {
    '3.4': { endOfLife: '2026-06-01' },
    '3.5': { endOfLife: '2027-07-08' },
    '3.6': {},
    '3.7': {},
  },
  // At the largest quota of 8 GiB, the volume holds the database, a defragmented copy and a received snapshot.
  production: { instanceType: 'm7i.large', volumeGiB: 40, minMemoryGiB: 8, minVolumeGiB: 10 },
  warnings,
  problems: (request) => [
    ...versionProblems(request.version, { from: '3.4', to: '3.7', example: defaultVersion }),
    ...debianProblems(request, [12, 13]),
    ...settingProblems(request.settings, reserved),
    ...gateProblems(request),
    ...(request.authentication === true && request.version.startsWith('3.4.') ? [noAuthentication] : []),
  ],
  image: (request) => {
    const { version } = request;
    const recipe = etcdImage({
      version,
      base: baseName(request, 12),
      etcd: version,
      standIn: fallbackFor(version),
    });
    const settings = { ...request.settings, ...metricsListener };
    return clusterImage(
      recipe,
      { ...request, settings },
      { folder: recipeFolder(import.meta.dirname), arm64 },
    );
  },
};
