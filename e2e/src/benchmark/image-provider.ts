import type { BuildResult, LoadedDefinition } from '@moult/image-builder/internal';
import {
  createLocalSubnet,
  limitToOneStep,
  provideImage,
  type RehearsalCloud,
  type RehearsedService,
} from '@moult/rehearsal';

/** Returns a function that finds or builds an image in this cloud without printing progress. All its builds share one subnet. */
export async function imageProvider(
  cloud: RehearsalCloud,
): Promise<(definition: LoadedDefinition) => Promise<BuildResult>> {
  const parts = {
    clients: cloud.clients,
    subnetId: cloud.local === null ? undefined : await createLocalSubnet(cloud.clients.ec2),
    watch: () => undefined,
    signal: new AbortController().signal,
  };
  return (definition) => provideImage(definition, parts);
}

/** Finds or builds the images of a rehearsal's two releases. */
export async function provideBothImages(cloud: RehearsalCloud, service: RehearsedService): Promise<void> {
  const provide = await imageProvider(cloud);
  const from = await provide(await service.definition(service.from.image.version));
  const newer = await service.definition(service.to.image.version);
  await provide(limitToOneStep(newer, from, service.to));
}
