import { BuildRefused } from '../build-refused.js';
import { BuildLog } from '../build/log.js';
import type { BuildSettings } from '../build/settings.js';
import { runStep } from '../build/step.js';
import type { LoadedDefinition } from '../definition/load.js';
import { obtainAll } from '../steps/obtain-all.js';
import { prepareApt } from '../steps/apt.js';
import { runTests } from '../steps/boot-test.js';
import { provision, scriptFiles } from '../steps/provision.js';
import { upload } from '../steps/upload.js';
import { removeDeadContainers, startContainer } from './build-container.js';
import { containerMachine } from './container-machine.js';
import { flatten } from './flatten.js';

/** A container image made of an image definition. */
export interface DockerImage {
  readonly tag: string;
  readonly name: string;
  readonly version: string;
  readonly tests: readonly string[];
  readonly sources: readonly { readonly name: string; readonly kind: string; readonly version: string }[];
}

type DockerSettings = Pick<
  BuildSettings,
  'watch' | 'signal' | 'environment' | 'sourceKind' | 'cacheDir' | 'logDir' | 'fetcher'
>;

/**
 * Builds a container image with the same files and provisioning scripts as the EC2 image. It is meant for tests that need only the service:
 * boot-time behaviour (systemd units, data volume, address) is not covered.
 */
export async function buildDockerImage(
  loaded: LoadedDefinition,
  names: { readonly base: string; readonly tag: string },
  settings: DockerSettings,
): Promise<DockerImage> {
  const { definition } = loaded;
  if (definition.docker === undefined) {
    throw new BuildRefused(
      'definition',
      `image.ts of ${definition.name}: docker: a command is required to build a container image.`,
    );
  }
  const { command } = definition.docker;
  await using log = new BuildLog(settings.logDir, `${definition.name}-${definition.version}-docker.log`);
  const context = { watch: settings.watch, log, signal: settings.signal };
  const sources = await runStep(context, 'obtain sources', () => obtainAll(loaded, settings, { log }));
  await runStep(context, 'remove leftovers', () => removeDeadContainers(settings.watch));
  const { signal } = settings;
  const build = `${definition.name}-${definition.version}`;
  await using container = await runStep(context, 'start container', () =>
    startContainer(names.base, { build, signal }),
  );
  const machine = containerMachine(container.id);
  const work = { ...context, loaded, sources, environment: settings.environment };
  await runStep(context, 'prepare apt', () => prepareApt(machine, work));
  await runStep(context, 'upload', () => upload(machine, work));
  await provision(machine, work);
  const tests = definition.tests.filter(({ where }) => where === 'anywhere');
  await machine.place(scriptFiles(work, tests), { signal });
  const passed = await runTests(machine, work, tests);
  await runStep(context, 'flatten', () => flatten(container.id, { tag: names.tag, command }, { signal }));
  return {
    tag: names.tag,
    name: definition.name,
    version: definition.version,
    tests: passed,
    sources: sources.map(({ name, variant }) => ({ name, kind: variant.kind, version: variant.version })),
  };
}
