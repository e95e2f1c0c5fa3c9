import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { ignoreFolder, variable } from '@moult/aws/internal';
import {
  checkDefinition,
  type ClusterDefinition,
  resolveDefinedCluster,
  type DefinedInvocation,
  loadClusters,
} from '@moult/operator/internal';
import { findNearest } from '@moult/operator/internal/catalogue';
import { CommandFailed } from '@moult/service';
import { githubFiles } from './github-workflows.js';
import { packageManagerOf } from './package-manager.js';
import { listTimerFiles } from './systemd-timers.js';
import { say, recordResult, sayOutcome } from '../output/say.js';
import { describeStep } from '@moult/service/internal';

interface InitOptions {
  readonly name?: string;
  readonly serviceVersion?: string;
  readonly ci?: 'github';
  readonly timers?: true;
}

/** The packages that export `defineCluster`. An installation from git is called `@moult/source`. */
const packages = ['@moult/moult', '@moult/source', '@moult/cli'] as const;

/** Writes a configuration file for a service, CI workflows and systemd timers, as far as they are asked for. If one of the files exists, it writes none. */
export async function init(invocation: DefinedInvocation, service: string | undefined): Promise<void> {
  const { folder } = invocation;
  const { ci, timers }: InitOptions = invocation.options;
  const needsDefinition = service !== undefined || (ci ?? timers) === undefined;
  const added = needsDefinition ? await buildDefinition(invocation, service) : undefined;
  const files: Readonly<Record<string, string>> = {
    ...(added === undefined ? {} : { 'moult.config.ts': configText(added, installedPackage(folder)) }),
    ...(ci === undefined ? {} : githubFiles(packageManagerOf(folder), await listEnvironments(folder, added))),
    ...(timers && listTimerFiles()),
  };
  const existing = Object.keys(files).filter((path) => existsSync(join(folder, path)));
  if (existing.length > 0) {
    const sentences = existing.map(
      (path) => `${path} already exists. Edit it, or move it away. Nothing was written.`,
    );
    throw CommandFailed.ofInput(sentences);
  }
  await warnOfUntestedVersion(invocation, added);
  ignoreFolder(join(folder, '.moult'));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text, { flag: 'wx' });
  }
  for (const path of Object.keys(files)) say(`wrote ${path}`);
  recordResult({ files: Object.keys(files) });
  if (service !== undefined)
    sayOutcome({
      lines: [],
      next: describeStep(`${variable(invocation.environment, 'MOULT_COMMAND') ?? 'npx moult'} rehearse`),
    });
}

/** Warns if Moult's tests have never run the version. A service that the project describes itself gets no warning. */
async function warnOfUntestedVersion(
  { services }: DefinedInvocation,
  added: ClusterDefinition | undefined,
): Promise<void> {
  if (added === undefined) return;
  const { name, version } = added.service;
  const { testedVersions = [] } = (await services.find((one) => one.name === name)?.images?.()) ?? {};
  const newest = testedVersions.at(-1);
  // A suffix such as `+upgrading` selects a mode of the same release.
  if (newest === undefined || testedVersions.includes(version.replace(/\+.*/, ''))) return;
  say(
    `warning: ${name} ${version} has never run in Moult's tests, so rehearse it first. The newest tested version is ${newest}.`,
  );
}

/** The project's environments. Empty if its configuration is missing or invalid, because the workflows may be written first. */
async function listEnvironments(
  folder: string,
  added: ClusterDefinition | undefined,
): Promise<readonly string[]> {
  const clusters = added === undefined ? await loadClusters(folder).catch(() => []) : [added];
  return [...new Set(clusters.flatMap(({ environments }) => Object.keys(environments)))];
}

/** Builds the new cluster definition from the options, and validates it as if it had been read from `moult.config.ts`. */
async function buildDefinition(
  invocation: DefinedInvocation,
  given: string | undefined,
): Promise<ClusterDefinition> {
  const { name, serviceVersion }: InitOptions = invocation.options;
  const entry = invocation.services.find((one) => one.name === given?.toLowerCase());
  if (entry?.images === undefined)
    throw CommandFailed.ofInput(
      explainService(given ?? '', entry !== undefined, await listCreatable(invocation)),
    );
  const region = variable(invocation.environment, 'AWS_REGION');
  const { defaultVersion, production } = await entry.images();
  const prod = production && {
    instanceType: production.instanceType,
    volume: { sizeGiB: production.volumeGiB },
  };
  const definition = checkDefinition({
    name: name ?? entry.name,
    service: { name: entry.name, version: serviceVersion ?? defaultVersion },
    ...(region === undefined ? {} : { region }),
    environments: { staging: {}, prod: prod ?? {} },
  });
  await resolveDefinedCluster(invocation, definition, null);
  return definition;
}

function explainService(given: string, isKnown: boolean, creatable: readonly string[]): string {
  if (isKnown) return `Clusters of ${given} can only be adopted: moult adopt NAME.`;
  const nearest = findNearest(given, creatable);
  if (nearest !== undefined) return `There is no service ${given}. Did you mean moult init ${nearest}?`;
  return `Name one of the services ${creatable.join(', ')}: moult init SERVICE.`;
}

/** The names of the services whose clusters Moult can create. A description that is invalid or has no recipe is left out. */
async function listCreatable({ services }: DefinedInvocation): Promise<readonly string[]> {
  const recipes = await Promise.allSettled(services.map(async ({ images }) => images?.()));
  return services.flatMap(({ name }, index) => {
    const recipe = recipes[index];
    return recipe?.status === 'fulfilled' && recipe.value !== undefined ? [name] : [];
  });
}

function installedPackage(folder: string): string {
  const paths = createRequire(join(folder, 'moult.config.ts')).resolve.paths(packages[0]) ?? [];
  return packages.find((name) => paths.some((path) => existsSync(join(path, name)))) ?? packages[0];
}

/** Returns the text of a new `moult.config.ts`. The values were validated, so none of them needs escaping. */
function configText({ name, service, region, environments }: ClusterDefinition, from: string): string {
  const { instanceType, volume } = environments['prod'] ?? {};
  const size =
    instanceType === undefined
      ? ''
      : `instanceType: '${instanceType}', volume: { sizeGiB: ${String(volume?.sizeGiB)} }, `;
  return `import { defineCluster } from '${from}';

export const cluster = defineCluster({
  name: '${name}',
  // To upgrade, edit the version. Then rehearse, build and apply.
  service: { name: '${service.name}', version: '${service.version}' },
${region === undefined ? '' : `  region: '${region}',\n`}  nodes: 3,
  instanceType: 't3.small',
  environments: {
    staging: {},
    prod: { ${size}requireRehearsal: true },
  },
});
`;
}
