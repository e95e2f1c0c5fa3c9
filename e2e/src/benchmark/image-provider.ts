import type { BuildResult, LoadedDefinition } from '@moult/image-builder/internal';
import { createLocalSubnet, provideImage, type RehearsalCloud } from '@moult/rehearsal';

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
