import { baseMaking } from './base-making.js';
import { hasStatus, ignoreAbsence, type Engine } from './engine.js';
import { flatten } from './flatten.js';
import { forgetImage, keepImage, findKeptImage, keptTag } from './kept-images.js';
import { containerName, imageTag, label } from './names.js';
import { withOwnEnvironment } from './own-environment.js';
import type { ImageHost } from './port.js';

/** The images of one cloud, under their EC2 ids. */
export interface ImageStore extends ImageHost {
  /** Returns the Docker tag of an image. Throws if this cloud has not registered the image. */
  tagOf(imageId: string): string;
  freeze(imageId: string, instanceId: string): Promise<void>;
}

/** Creates the Docker-backed image store. Captured images are removed with the cloud; base images stay on the host. */
export function createImageStore(engine: Engine, cloudId: string): ImageStore {
  const tags = new Map<string, string>();
  const adopted = new Set<string>();
  const madeBase = baseMaking(engine, cloudId);
  const capture = async (imageId: string, instanceId: string): Promise<void> => {
    if (tags.has(imageId)) return;
    const container = engine.getContainer(containerName(cloudId, instanceId));
    const { State } = await container.inspect();
    const tag = imageTag(cloudId, imageId);
    // Pause the container for a point-in-time copy, like a snapshot.
    const needsPause = State.Running && !State.Paused;
    if (needsPause) await container.pause();
    try {
      await withOwnEnvironment(container, () =>
        flatten(engine, container, tag, { [label.cloud]: cloudId, [label.image]: imageId }),
      );
    } finally {
      if (needsPause) await container.unpause();
    }
    tags.set(imageId, tag);
  };
  return {
    provideBase: async (imageId, suite = 'bookworm', { kind = 'plain', ...watch } = {}) => {
      const { tag, description } = await madeBase({ suite, kind }, watch);
      tags.set(imageId, tag);
      return { description };
    },
    capture,
    freeze: async (imageId, instanceId) => {
      if (tags.has(imageId)) return;
      const tag = imageTag(cloudId, imageId);
      const [repo, name] = tag.split(':');
      try {
        // Docker pauses the container during the commit. The entrypoint is cleared, because the boot script is not part of the image.
        const asked = { repo, tag: name, changes: 'ENTRYPOINT []' };
        await engine.getContainer(containerName(cloudId, instanceId)).commit(asked);
      } catch (error) {
        // Docker cannot commit if the parent image was removed while the container was stopped, so fall back to a full export.
        // Docker 20.10 reports this as 500, and Docker 26 as 404.
        if (!hasStatus(error, 500) && !hasStatus(error, 404)) throw error;
        await capture(imageId, instanceId);
      }
      tags.set(imageId, tag);
    },
    remove: async (imageId) => {
      const tag = tags.get(imageId);
      tags.delete(imageId);
      // An image that was loaded from an image store keeps its Docker tag until the cloud stops. Otherwise its containers would leave
      // dangling layers.
      if (adopted.delete(imageId)) return;
      if (tag === imageTag(cloudId, imageId)) {
        // Force removes the tag even while containers use the image, as on EC2. The layers remain until those are removed.
        await ignoreAbsence(engine.getImage(tag).remove({ force: true }));
      }
    },
    keep: async (imageId, name) => (await keepImage(engine, tagOf(tags, imageId), name)).content,
    adopt: async (imageId, { name, content }) => {
      const kept = await findKeptImage(name, engine);
      if (kept === undefined) throw new Error('Its files are missing from the container engine.');
      if (kept.content !== content) throw new Error('The container engine has other files under its name.');
      // Add this cloud's own tag, so that the image survives if another cloud removes the stored one.
      await engine.getImage(keptTag(name)).tag({ repo: `lc-${cloudId}`, tag: imageId });
      tags.set(imageId, imageTag(cloudId, imageId));
      adopted.add(imageId);
    },
    forget: (name) => forgetImage(name, engine),
    tagOf: (imageId) => tagOf(tags, imageId),
  };
}

function tagOf(tags: ReadonlyMap<string, string>, imageId: string): string {
  const tag = tags.get(imageId);
  if (tag === undefined) throw new Error(`${imageId} is not an image on this host.`);
  return tag;
}
