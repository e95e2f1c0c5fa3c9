import type { EndpointGone } from '@moult/aws/internal';
import { listImages, type CatalogueImage } from './catalogue/images.js';
import { makeNewest } from './catalogue/make-newest.js';
import { findFirstEncryptedWith } from './catalogue/sharing.js';
import { contentDigest } from './definition/digest.js';
import type { LoadedDefinition } from './definition/load.js';
import { obtainAll } from './steps/obtain-all.js';
import { locationOf } from './sources/describe.js';
import type { ObtainedSource } from './sources/obtain.js';
import { wipeSeconds } from './steps/clean.js';
import { builderRecipe } from './steps/clean-script.js';
import { findBase } from './steps/find-base.js';
import { sourcesTag } from './steps/sources-tag.js';
import { sweepAgain } from './steps/sweep-again.js';
import { sweep } from './steps/sweep.js';
import { buildAndTest, type BuiltImage } from './build-and-test.js';
import { withOutageRetries, endpointGone, retryWhileStarting } from './build/endpoint.js';
import { BuildLog } from './build/log.js';
import type { BuildResult } from './build/result.js';
import type { BaseImage, BuildRun } from './build/run.js';
import { buildLifetimeMs, type BuildSettings } from './build/settings.js';
import { stamp } from './build/stamp.js';
import { runStep } from './build/step.js';
import { UndoStack } from './build/undo-stack.js';

/**
 * Builds and tests the image of a definition, or reuses an unchanged image. First removes resources left by dead builds. On failure it
 * removes what it created, unless `keepOnFailure` is set, and throws `BuildRefused`.
 */
export async function build(loaded: LoadedDefinition, given: BuildSettings): Promise<BuildResult> {
  let gone: EndpointGone | undefined;
  const ec2 = withOutageRetries(given, (seen) => (gone = seen));
  try {
    return await buildOrFind(loaded, { ...given, ec2 });
  } catch (error) {
    // If the EC2 endpoint is gone, report that as the cause: a local cloud takes its instances with it, so the first error may be only a
    // lost SSH connection.
    throw gone === undefined ? error : endpointGone(gone, error);
  }
}

async function buildOrFind(loaded: LoadedDefinition, given: BuildSettings): Promise<BuildResult> {
  const startedAt = performance.now();
  const { settings, steps } = timed(given);
  const { definition } = loaded;
  const name = `${definition.name}-${definition.version}`;
  await using log = new BuildLog(settings.logDir, `${name}-${stamp(settings.now())}.log`);
  const context = { watch: settings.watch, log, signal: settings.signal };
  const mark = {
    build: name,
    owner: settings.owner,
    expires: new Date(
      settings.now().getTime() + buildLifetimeMs + wipeSeconds(definition.rootGiB ?? 0) * 1000,
    ),
    tags: settings.tags,
  };
  const base = await runStep(context, 'find base', (tell) =>
    retryWhileStarting(() => findBase(settings.ec2, definition, settings), { signal: settings.signal, tell }),
  );
  const sources = await runStep(context, 'obtain sources', (tell) =>
    obtainAll(loaded, settings, { tell, log }),
  );
  // Called only for validation: it throws, before any resource is created, if the list of sources is too long for an EC2 tag.
  sourcesTag(definition, sources);
  const world = { build: name, here: settings.owner, now: settings.now() };
  await runStep(context, 'remove leftovers', () => sweep(settings.ec2, world, context));
  const digest = contentDigest(loaded, {
    base,
    sources: sources.map(({ variant }) => variant),
    recipe: builderRecipe,
  });
  const facts = { loaded, base, sources, digest };
  settings.onSources?.(describe(facts).sources);
  const finish = (rest: Pick<BuildResult, 'outcome' | 'imageId' | 'status' | 'tests'>): BuildResult => ({
    ...describe(facts),
    ...rest,
    steps,
    seconds: (performance.now() - startedAt) / 1000,
    log: log.path,
  });
  if (settings.mode === 'publish') {
    const known = await runStep(context, 'look for an unchanged image', () =>
      findUnchangedImage(settings, definition, digest),
    );
    if (known !== undefined) {
      return finish({ outcome: 'found', imageId: known.imageId, status: known.status, tests: [] });
    }
  }
  const { imageId, tests } = await buildOrCleanUp({ ...facts, settings, mark, log });
  await sweepAgain(settings.ec2, world, context);
  return finish({ outcome: settings.mode === 'test' ? 'tested' : 'built', imageId, status: 'tested', tests });
}

/** Finds an existing image that was built from the same inputs (same digest), and marks it as the newest so that upgrades select it. */
async function findUnchangedImage(
  { ec2, now, watch, kmsKey }: BuildSettings,
  { name, version }: Pick<LoadedDefinition['definition'], 'name' | 'version'>,
  digest: string,
): Promise<CatalogueImage | undefined> {
  const usable = (await listImages(ec2, { name, version })).filter(
    ({ status, state }) => (status === 'tested' || status === 'released') && state === 'available',
  );
  const same = usable.filter((image) => image.digest === digest);
  const known = kmsKey === undefined ? same[0] : await findFirstEncryptedWith(ec2, same, kmsKey);
  if (known === undefined) return undefined;
  if ((await makeNewest(ec2, known, { among: usable, now: now() })) === 'made')
    watch({ kind: 'note', text: `${known.imageId} is unchanged; upgrades will select it again` });
  return known;
}

async function buildOrCleanUp(run: Omit<BuildRun, 'undo'>): Promise<BuiltImage> {
  const { settings } = run;
  await using undo = new UndoStack(settings.watch, run.log);
  try {
    return await buildAndTest({ ...run, undo });
  } catch (error) {
    // An interrupted build always cleans up, even with keepOnFailure.
    if (settings.keepOnFailure && settings.signal?.aborted !== true) {
      undo.keep();
      const text = 'kept for inspection; the next build from this host removes it';
      settings.watch({ kind: 'note', text });
    }
    throw error;
  }
}

function describe(facts: {
  readonly loaded: LoadedDefinition;
  readonly base: BaseImage;
  readonly sources: readonly ObtainedSource[];
  readonly digest: string;
}): Pick<BuildResult, 'name' | 'version' | 'digest' | 'base' | 'sources'> {
  const { name, version } = facts.loaded.definition;
  return {
    name,
    version,
    digest: facts.digest,
    base: { imageId: facts.base.imageId, name: facts.base.name },
    sources: facts.sources.map(({ name: source, variant }) => ({
      name: source,
      kind: variant.kind,
      version: variant.version,
      sha256: variant.sha256,
      from: locationOf(variant),
    })),
  };
}

/** Wraps the settings' event listener so that it also records the duration of each step. */
function timed(settings: BuildSettings): {
  readonly settings: BuildSettings;
  readonly steps: { readonly step: string; readonly ms: number }[];
} {
  const steps: { step: string; ms: number }[] = [];
  const watch: BuildSettings['watch'] = (event) => {
    if (event.kind === 'step-done') steps.push({ step: event.step, ms: Math.round(event.ms) });
    settings.watch(event);
  };
  return { settings: { ...settings, watch }, steps };
}
