import {
  addFence,
  baseName,
  clusterImage,
  debianProblems,
  type Problem,
  type ReservedSettings,
  settingProblems,
} from '@moult/guest-files/internal/cluster';
import type { ServiceImages } from '@moult/image-builder';
import type { ServiceImageRequest } from '@moult/image-builder/internal';
import { folder, mongodbImage } from './recipe.js';
import { debianRelease } from './sources.js';

const defaultVersion = '8.0.38';

/** MongoDB did not publish 8.1 for self-managed servers. Dates: https://endoflife.date/mongodb */
const releaseSeries = {
  '7.0': { endOfLife: '2027-08-31' },
  '8.0': { endOfLife: '2029-10-31' },
  '8.2': { endOfLife: '2026-07-31' },
  '8.3': { endOfLife: '2029-10-31' },
  '9.0': {},
};
const supportedSeries = Object.keys(releaseSeries);

const reserved: readonly ReservedSettings[] = [
  {
    keys: ['replication.replSet*', 'sharding.*'],
    message:
      'is set by Moult, which manages the replica set: remove it, and use nodes for the size of the cluster',
  },
  {
    keys: ['net.port', 'net.bindIp*', 'net.unixDomainSocket.*'],
    message:
      'is set by Moult, which assigns the addresses: remove it, and use network, clients or monitoring.ports',
  },
  {
    keys: [
      'storage.dbPath',
      'storage.engine',
      'storage.directoryPerDB',
      'storage.syncPeriodSecs',
      '*.directoryForIndexes',
      '*.engineConfig.configString',
      'setParameter.syncdelay',
    ],
    message: 'is set by Moult, which keeps the data durable on the data volume: remove it, and use volume',
  },
  {
    keys: [
      'net.ssl.*',
      'net.tls.mode',
      'net.tls.*File',
      'net.tls.*Password',
      'net.tls.allow*',
      'net.tls.cluster*',
      'security.authorization',
      'security.keyFile',
      'security.cluster*',
      'security.transitionToAuth',
      'setParameter.authenticationMechanisms',
      'setParameter.enableLocalhostAuthBypass',
    ],
    message: 'is set by Moult, which manages the certificates and the authentication methods: remove it',
  },
  {
    keys: ['processManagement.fork', 'processManagement.pidFilePath', 'setParameter.shutdownTimeout*'],
    message: 'is set by Moult, which starts and stops the server: remove it',
  },
];

function versionProblems(version: string): readonly Problem[] {
  const [, series = ''] = /^(\d+\.\d+)\.\d+$/.exec(version) ?? [];
  if (supportedSeries.includes(series)) return [];
  const message = `must be an exact version of one of the release series ${supportedSeries.join(', ')}, such as ${defaultVersion}`;
  return [{ key: 'service.version', message }];
}

/** Refuses settings that are not flat, dotted keys, because a nested object could set a reserved option under a key that is not reserved. */
function nestingProblems(settings: ServiceImageRequest['settings']): readonly Problem[] {
  return Object.entries(settings)
    .filter(([name, value]) => !name.includes('.') || typeof value === 'object')
    .map(([name]) => ({
      key: `service.settings.${name}`,
      message:
        'must be the dotted name of one option, with a string, a number or a boolean: for example "operationProfiling.slowOpThresholdMs": 200',
    }));
}

/** The refusal of arm64 images. MongoDB publishes arm64 builds for Ubuntu, Red Hat and Amazon Linux, but not for Debian. */
const noArm64: Problem = {
  key: 'image.architecture',
  message:
    'must be x86_64, because MongoDB publishes no arm64 build for Debian: remove it, and use an x86_64 instanceType',
};

/** The image recipe for MongoDB replica sets. */
export const images: ServiceImages = {
  defaultVersion,
  testedVersions: ['7.0.34', '8.0.23'],
  supports: ['debian', 'source'],
  series: releaseSeries,
  production: { instanceType: 'r7i.large', volumeGiB: 100, minMemoryGiB: 8, minVolumeGiB: 20 },
  problems: (request) => [
    ...versionProblems(request.version),
    ...debianProblems(request, [debianRelease(request.version)]),
    ...(request.architecture === 'arm64' ? [noArm64] : []),
    ...settingProblems(request.settings, reserved, { caseSensitive: true }),
    ...nestingProblems(request.settings),
  ],
  image: (request) => {
    const recipe = mongodbImage(request.version, baseName(request, debianRelease(request.version)));
    const kernel = request.version.startsWith('7.') ? 'kernel-7.conf' : 'kernel.conf';
    // The image test `test-settings.sh` is included even if the user gave no settings: it starts mongod, which also proves that it runs on
    // the base image's kernel.
    const image = clusterImage(recipe, request, { folder, arm64: {}, kernel });
    return addFence({ ...image, tests: [...recipe.tests, { script: 'service/test-settings.sh' }] });
  },
};
