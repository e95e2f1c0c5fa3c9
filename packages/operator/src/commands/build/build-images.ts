import { join, relative } from 'node:path';
import { describeStep } from '@moult/service/internal';
import {
  type DefinedCluster,
  resolveDefinedCluster,
  type DefinedInvocation,
  requireAccount,
} from '../../locate/defined-cluster.js';
import { loadClusters, selectClusters } from '../../definition/load.js';
import { lockFileName, readLockFile, writeLockFile } from '../../definition/lock-file.js';
import type { Frontend } from '../../messages/frontend.js';
import { reportOutcome } from '../../messages/outcome.js';
import { shellWord } from '../../messages/shell-word.js';
import type { BuildContext } from './build-context.js';
import { pinImage } from './pin-image.js';
import { describeEnvironment, provideImage, shareWith } from './provide-image.js';
import {
  imageTagsFor,
  isCovered,
  isInstalled,
  needsBuild,
  type PinOptions,
  type Recipe,
  recipesOf,
  withoutUnusedPins,
} from './recipes.js';

/** One run of `moult build`. */
export interface BuildRequest {
  readonly invocation: DefinedInvocation;
  /** The environment to build for. Default: every environment. */
  readonly environment: string | undefined;
  readonly say: (line: string) => void;
  /** The caller of the command. */
  readonly frontend: Frontend;
  /** Opens the cloud context. It is called once, with the first environment that needs the cloud. */
  readonly open: (first: DefinedCluster) => Promise<BuildContext & Disposable>;
}

interface Run {
  readonly context: BuildContext;
  readonly options: PinOptions;
  readonly environment: string | undefined;
  /** The folders whose lock file has changed so far. */
  readonly changed: Set<string>;
}

/**
 * Builds and pins the images that the lock file lacks, and copies or shares them for the selected environments.
 * @throws {CommandFailed} at the first problem. Earlier pins are kept.
 */
export async function buildImages({
  invocation,
  environment,
  say,
  frontend,
  open,
}: BuildRequest): Promise<void> {
  const options: PinOptions & { readonly cluster?: string } = invocation.options;
  const chosen = selectClusters(await loadClusters(invocation.folder), {
    cluster: options.cluster,
    environment,
  });
  // Resolves every environment, not only the selected one, because the others also decide where an image is built and which pinned images
  // are in use.
  const clusters = await Promise.all(
    chosen.map((written) =>
      Promise.all(
        Object.keys(written.environments).map((name) => resolveDefinedCluster(invocation, written, name)),
      ),
    ),
  );
  const selected = clusters.flat().filter((one) => isSelected(one, environment));
  for (const one of selected.filter(({ adopted }) => adopted !== null))
    say(`${describeEnvironment(one)}: skipped, because an adopted cluster has its own image`);
  const first = selected.find(({ adopted }) => adopted === null);
  if (first === undefined) return;
  using context = await open(first);
  const run: Run = { context, options, environment, changed: new Set() };
  const toCopy: DefinedCluster[] = [];
  try {
    for (const environments of clusters) {
      const provisioned = environments.filter(({ adopted }) => adopted === null);
      for (const recipe of recipesOf(provisioned)) toCopy.push(...(await buildRecipe(run, recipe)));
      if (options.locked !== true) await dropUnusedPins(run, provisioned);
    }
  } finally {
    // The changed lock file is reported even after a failure, because the next build would find the image pinned and not mention the file.
    if (run.changed.size > 0)
      say(`${lockFileName} has changed. Commit it, so that every environment runs these images.`);
  }
  const files = [...run.changed].map((folder) => relative(invocation.folder, join(folder, lockFileName)));
  if (files.length > 0)
    reportOutcome(
      { say, frontend },
      { lines: [], next: describeStep(`git add ${files.map(shellWord).join(' ')}`) },
    );
  for (const one of toCopy) {
    const line = `${describeEnvironment(one)} needs another moult build, with credentials of the account ${one.access.account ?? ''}.`;
    reportOutcome({ say, frontend }, { lines: [line], next: one.hints.other('build') });
  }
}

function isSelected(cluster: DefinedCluster, environment: string | undefined): boolean {
  return environment === undefined || cluster.environment === environment;
}

/**
 * Builds a recipe's image if needed, and copies or shares it. Returns the selected environments that need the credentials of another
 * account.
 */
async function buildRecipe(run: Run, recipe: Recipe): Promise<readonly DefinedCluster[]> {
  const { context, options, environment } = run;
  const selected = recipe.filter((one) => isSelected(one, environment));
  if (selected.length === 0) return [];
  let { pinned } = recipe[0];
  if (needsBuild(recipe, options)) {
    const builder = recipe.find((one) => isCovered(one, context.account));
    pinned =
      builder === undefined ? null : await pinImage(context, { recipe, builder }, options.refresh === true);
    if (pinned !== null) run.changed.add(recipe[0].imageFolder);
  }
  for (const cluster of selected) {
    const request = pinned === null ? null : { cluster, pinned, tags: imageTagsFor(recipe, cluster) };
    if (request !== null && isCovered(cluster, context.account)) await provideImage(context, request);
    else if (request?.pinned.account === context.account) await shareWith(context, request);
    // The current credentials belong to neither the environment's account nor the image's. That is an error only if the user named this
    // environment.
    else if (environment !== undefined) requireAccount(cluster, context.account);
  }
  return selected.filter((one) => !isCovered(one, context.account));
}

async function dropUnusedPins({ changed }: Run, environments: readonly DefinedCluster[]): Promise<void> {
  for (const { imageFolder, definition } of environments) {
    if (isInstalled(imageFolder)) continue;
    const lock = await readLockFile(imageFolder);
    const users = environments.filter((one) => one.imageFolder === imageFolder);
    const kept = withoutUnusedPins(lock, definition.name, users);
    if (kept === lock) continue;
    await writeLockFile(imageFolder, kept);
    changed.add(imageFolder);
  }
}
