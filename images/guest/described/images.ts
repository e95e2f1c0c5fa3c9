import type { ImageDefinitionInput, ServiceImages } from '@moult/image-builder';
import { recipeFolder, type ServiceImageRequest, type Source } from '@moult/image-builder/internal';
import { baseName, clusterImage, debianProblems, type Problem, settingProblems } from '../cluster/index.js';
import {
  denyRoleFiles,
  guestFiles,
  guestFolders,
  guestMasked,
  guestPackages,
  guestUnits,
  runAsProgram,
} from '../node/index.js';
import { buildRecipe, type DescribedService, type Recipe } from './recipe.js';

const folder = recipeFolder(import.meta.dirname);

/** The instance tag with all service addresses holds 256 characters. */
const maxNodes = 15;

/** The longest name of a Linux user, and of an image. */
const maxNameLength = 32;

/** The image recipe of a service that a YAML file describes. */
export function describedImages(service: DescribedService): ServiceImages {
  const findRecipe = ({ recipe, version }: ServiceImageRequest): Recipe | undefined =>
    recipe ?? buildRecipe(service, version);
  return {
    defaultVersion: service.create.defaultVersion,
    supports: ['debian', 'source'],
    // A description has no sizes, so these are those of a general-purpose server.
    production: { instanceType: 'm7i.large', volumeGiB: 100, minMemoryGiB: 4, minVolumeGiB: 20 },
    ...(service.isOwn && { recordRecipe: (version) => buildRecipe(service, version) }),
    problems: (request) => findProblems(service, request, findRecipe(request)),
    image: (request) => {
      const recipe = findRecipe(request);
      if (recipe === undefined) throw new Error(`${service.name} has no version ${request.version}.`);
      const image = buildImage(service.name, request, recipe);
      // The image has the settings already, and no script of its own that applies them.
      return clusterImage(image, { ...request, settings: {} }, { folder, arm64: {} });
    },
  };
}

function findProblems(
  { name, create }: DescribedService,
  request: ServiceImageRequest,
  recipe: Recipe | undefined,
): readonly Problem[] {
  const { version, architecture, authentication, nodes = 3, settings } = request;
  const versions =
    create.download === undefined
      ? `one of the versions in ${name}'s description: ${Object.keys(create.versions ?? {}).join(', ')}`
      : `an exact version, such as ${create.defaultVersion}`;
  const readsSettings = Object.values(recipe ?? {}).some((text) => text.includes('MOULT_SETTINGS'));
  const rules: readonly (readonly [key: string, message: string, isBroken: boolean])[] = [
    ['service.name', `must have at most ${String(maxNameLength)} characters`, name.length > maxNameLength],
    ['service.version', `must be ${versions}`, recipe === undefined || !/^\d+\.\d+\.\d+$/.test(version)],
    ['image.architecture', 'must be x86_64 for a described service', architecture !== 'x86_64'],
    ['nodes', `must be at most ${String(maxNodes)} for a described service`, nodes > maxNodes],
    ['authentication', "is decided by the service's description: remove it", authentication === false],
    [
      'service.settings',
      'would have no effect, because no script of the description reads $MOULT_SETTINGS',
      recipe !== undefined && !readsSettings && Object.keys(settings).length > 0,
    ],
  ];
  const reserved = [{ keys: create.reservedSettings ?? [], message: 'is set by the description: remove it' }];
  return [
    ...rules.flatMap(([key, message, isBroken]) => (isBroken ? { key, message } : [])),
    ...debianProblems(request, [12, 13]),
    ...settingProblems(settings, reserved, { caseSensitive: true }),
  ];
}

function buildImage(name: string, request: ServiceImageRequest, recipe: Recipe): ImageDefinitionInput {
  const base = baseName(request, Number(recipe['debian']));
  const texts = listTexts(name, request, recipe);
  const { source, version } = request;
  return {
    name,
    version,
    // Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's.
    base: { name: base, owners: ['136693071363', 'amazon'] },
    installsUpdates: true,
    parameters: {
      PACKAGES: guestPackages.join(' '),
      UNITS: guestUnits.join(' '),
      MASKED: guestMasked.join(' '),
    },
    // The image builder validates the recorded source with the rest of the definition.
    sources: [
      source === undefined
        ? (JSON.parse(recipe['download'] ?? '') as Source)
        : { name, variants: [{ kind: 'url', version, ...source }] },
    ],
    folders: { ...guestFolders, service: folder },
    generated: {
      ...Object.fromEntries(Object.entries(texts).map(([to, text]) => [`generated${to}`, text])),
      // The build reports a failure under these names.
      'create.install': 'exec /usr/lib/moult/install-service\n',
      'create.test': 'exec /usr/lib/moult/run-script test\n',
    },
    files: [
      ...guestFiles({ base }),
      ...(recipe['nodeRole'] === 'denied' ? denyRoleFiles(name) : []),
      runAsProgram,
      ...['install-service', 'prepare-node', 'finish-first-start', 'run-script'].map((program) => ({
        from: `service/files/${program}`,
        to: `/usr/lib/moult/${program}`,
        mode: 0o755,
      })),
      { from: 'service/files/service.sh', to: '/usr/lib/moult/service.sh' },
      { from: 'service/files/member.service', to: `/etc/systemd/system/${name}.service` },
      {
        from: 'service/files/moult-first-start.service',
        to: '/etc/systemd/system/moult-first-start.service',
      },
      ...Object.keys(texts).map((to) => ({
        from: `generated${to}`,
        to,
        mode: /^\/usr\/lib\/moult\/(scripts|files)\//.test(to) ? 0o755 : 0o644,
      })),
    ],
    provision: [{ script: 'service/install-guest.sh' }, { script: 'create.install', deadlineSeconds: 1800 }],
    tests: [
      { script: 'service/test-node.sh' },
      ...('create.test' in recipe ? [{ script: 'create.test', deadlineSeconds: 300 }] : []),
    ],
    testUserData: `#!/bin/sh\n# moult environment=image-test\n# moult cluster=${name}\n# moult node=${name}-0\n`,
  };
}

/** The files that are generated from the description and the settings, by their path on the image. */
function listTexts(name: string, { settings }: ServiceImageRequest, recipe: Recipe): Recipe {
  const scripts = Object.entries(recipe).filter(([key]) => key.startsWith('create.'));
  const files = Object.entries(recipe).filter(([key]) => key.startsWith('files.'));
  const killSignal = recipe['stopSignal'] === undefined ? '' : `KillSignal=${recipe['stopSignal']}\n`;
  const sortedSettings = Object.entries(settings).toSorted(([one], [other]) => (one < other ? -1 : 1));
  return {
    ...Object.fromEntries(scripts.map(([key, text]) => [`/usr/lib/moult/scripts/${key}`, text])),
    ...Object.fromEntries(files.map(([key, text]) => [key.replace('files.', '/usr/lib/moult/files/'), text])),
    '/usr/lib/moult/description.sh': recipe['node'] ?? '',
    '/usr/lib/moult/settings.json': `${JSON.stringify(Object.fromEntries(sortedSettings))}\n`,
    [`/etc/systemd/system/${name}.service.d/description.conf`]: `[Unit]
Description=${name}

[Service]
User=${name}
Group=${name}
TimeoutStopSec=${recipe['stopTimeout'] ?? ''}
${killSignal}`,
  };
}
