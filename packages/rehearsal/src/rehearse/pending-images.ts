import type { ClusterRelease } from '@moult/cli';
import type { Interrupts, Throwaway } from '@moult/operator/internal';
import type { ImageFacts } from '@moult/report/internal';
import { imageFacts } from '../cloud/images.js';
import type { RehearsalCloud } from '../cloud/rehearsal-cloud.js';
import type { Show } from '../show/show.js';
import type { provideBothImages, StartingImage } from './both-images.js';

/** A rehearsal's images, of which the target may still be building. Disposal aborts that build, and waits until it has cleaned up. */
export interface PendingImages extends AsyncDisposable {
  readonly from: ImageFacts;
  /** The release that creates the cluster from the starting image. */
  readonly release: ClusterRelease;
  /** Aborted with the error of the target's build, if that fails before disposal. */
  readonly failed: AbortSignal;
  /** Waits for the target image. Rejects if its build has failed. */
  readonly awaitTarget: () => Promise<ImageFacts>;
}

/**
 * Starts to provide both images, and resolves once the cluster can be created. Safety rule: a rehearsal on real data builds none, because a
 * build in that account could change the tags of images that production runs.
 */
export async function startImages(
  parts: Parameters<typeof provideBothImages>[0] & { readonly show: Pick<Show, 'phase'> },
  place: RehearsalCloud,
  provide: typeof provideBothImages,
): Promise<PendingImages> {
  const { service, show } = parts;
  const failure = new AbortController();
  const failed = failure.signal;
  if (service.copy !== undefined) {
    const { from, to } = service.copy.images;
    const awaitTarget = (): Promise<ImageFacts> => Promise.resolve(to);
    return {
      from,
      release: service.from,
      failed,
      awaitTarget,
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
  }
  show.phase('find or build the images');
  const disposed = new AbortController();
  const interrupts = { first: AbortSignal.any([parts.interrupts.first, disposed.signal]) };
  let onStartingImage: (image: StartingImage) => void = () => undefined;
  const early = new Promise<StartingImage>((resolve) => (onStartingImage = resolve));
  let isBuilding = true;
  const both = provide({ ...parts, interrupts, onStartingImage }, place).finally(() => (isBuilding = false));
  both.catch((error: unknown) => {
    if (!disposed.signal.aborted) failure.abort(error);
  });
  const { from, startRelease } = await Promise.race([early, both]);
  return {
    from: imageFacts(from),
    release: startRelease,
    failed,
    awaitTarget: async () => {
      if (isBuilding) show.phase('finish the second image');
      return imageFacts((await both).to);
    },
    [Symbol.asyncDispose]: async () => {
      disposed.abort();
      await Promise.allSettled([both]);
    },
  };
}

/** Runs `work` beside the target's build. If that build fails, `work` is interrupted, and this rejects with the build's error. */
export function runBesideBuild<Value>(
  { failed }: Pick<PendingImages, 'failed'>,
  { session, login }: Throwaway,
  work: (throwaway: Throwaway) => Promise<Value>,
): Promise<Value> {
  const interrupts: Interrupts = {
    ...session.interrupts,
    first: AbortSignal.any([session.interrupts.first, failed]),
    readStopRequest: () => (failed.aborted ? 'now' : session.interrupts.readStopRequest()),
  };
  return work({ session: { ...session, interrupts }, login }).finally(() => failed.throwIfAborted());
}
