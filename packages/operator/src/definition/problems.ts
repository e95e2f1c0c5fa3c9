import { CommandFailed, type ServiceDefinition } from '@moult/service';
import type { z } from 'zod';
import { type Config, configSchema } from '../account/settings/config.js';
import { configFileName } from '../account/settings/load.js';
import type { ResolvedCluster } from './resolved.js';
import { type AccessOptions, accessSettings, definitionKeys, settingsOf } from './settings.js';
import { volumeProblem } from './volume-limits.js';

/** A mistake in a definition. */
export interface Problem {
  /** The path of the invalid key, such as `volume.sizeGiB`; empty for the definition as a whole. */
  readonly key: string;
  readonly message: string;
}

/** The error for mistakes in a definition. `where` names the cluster, and its environment if they depend on it. */
export function invalidDefinition(where: string, problems: readonly Problem[]): CommandFailed {
  const sentences = problems.map(({ key, message }) =>
    [configFileName, where, key, `${message.replace(/\.$/, '')}.`].filter((part) => part !== '').join(': '),
  );
  return CommandFailed.of('invalid-definition', 1, sentences);
}

/** Converts Zod's validation issues to problems, each with the path of its key. Pure. */
export function problemsOf({ issues }: z.ZodError): readonly Problem[] {
  return issues.map(({ path, message }) => ({
    key: path
      .map((part) => (typeof part === 'number' ? `[${String(part)}]` : `.${String(part)}`))
      .join('')
      .slice(1),
    message,
  }));
}

/** The mistakes that show only after an environment's overrides are applied. Pure. */
export function resolvedProblems(
  definition: ResolvedCluster,
  place: { readonly environment: string; readonly access: AccessOptions; readonly isAdopted: boolean },
): readonly Problem[] {
  // Placeholders for the region and the key pair, which may come from environment variables instead of the definition.
  const settings = { region: 'us-east-1', keyPair: 'any', ...accessSettings(place.access) };
  const { error } = configSchema.safeParse({ ...settings, ...settingsOf(definition, place.environment) });
  // The keys that describe infrastructure have no effect on an adopted cluster.
  const volume = place.isAdopted ? null : volumeProblem(definition.volume);
  return [
    ...(volume === null ? [] : [volume]),
    ...(error?.issues ?? []).map(({ path: [key], message }) => ({
      key: definitionKeys[key as keyof Config] ?? String(key),
      message,
    })),
    ...rules.flatMap(([key, message, isBroken]) => (isBroken(definition, place) ? [{ key, message }] : [])),
  ];
}

/** Refuses `network.certificateNames` for a service that cannot add names to its certificates. Pure. */
export function findNameProblems(
  { network }: ResolvedCluster,
  { name, provisioning }: ServiceDefinition,
): readonly Problem[] {
  if (network.certificateNames === undefined || provisioning?.certificates?.issueForNames !== undefined)
    return [];
  return [{ key: 'network.certificateNames', message: `is not supported for ${name}: remove it` }];
}

type Rule = readonly [
  key: string,
  message: string,
  isBroken: (definition: ResolvedCluster, place: Parameters<typeof resolvedProblems>[1]) => boolean,
];

const adoptedImageKeys = ['id', 'templateVersion', 'launchConfiguration'] as const;

const rules: readonly Rule[] = [
  ...(['clusterSettings', 'logicalSlots', 'pointInTimeRecovery'] as const).map((key): Rule => [
    key,
    'is not supported for an adopted cluster: remove it',
    (definition, { isAdopted }) => isAdopted && definition[key] !== undefined,
  ]),
  [
    'backup',
    'is not supported for an adopted cluster: remove it',
    (_, { access, isAdopted }) => isAdopted && access.backup !== undefined,
  ],
  [
    'network.certificateNames',
    'is not supported for an adopted cluster: remove it',
    ({ network }, { isAdopted }) => isAdopted && network.certificateNames !== undefined,
  ],
  [
    'image.id',
    'an adopted cluster needs the id of your image, or the templateVersion or launchConfiguration of its Auto Scaling group',
    ({ image }, { isAdopted }) => isAdopted && adoptedImageKeys.every((key) => image[key] === undefined),
  ],
  [
    'image',
    'has several of id, templateVersion and launchConfiguration: keep one',
    ({ image }) => adoptedImageKeys.filter((key) => image[key] !== undefined).length > 1,
  ],
  ...adoptedImageKeys.map((key): Rule => [
    `image.${key}`,
    'is only for adopted clusters: remove it, and run moult build',
    ({ image }, { isAdopted }) => !isAdopted && image[key] !== undefined,
  ]),
  [
    'image.files',
    'two files have the same destination: remove one',
    ({ image: { files } }) => new Set(files.map(({ to }) => to)).size < files.length,
  ],
  [
    'network.cidr',
    'is for a new VPC: remove it, or remove network.subnets',
    ({ network }) => network.cidr !== undefined && network.subnets !== undefined,
  ],
  [
    'network.subnets',
    'is required by publicAddresses and reserveAddresses',
    ({ network: { subnets, publicAddresses, reserveAddresses } }) =>
      subnets === undefined && (publicAddresses ?? reserveAddresses) !== undefined,
  ],
  [
    'network.domain',
    'needs network.hostedZone',
    ({ network }) => network.domain !== undefined && network.hostedZone === undefined,
  ],
];
