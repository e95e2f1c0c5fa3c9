import type { Context } from '../context.js';
import type { Entry } from '../image-store/entry.js';
import { offerImage } from '../image-store/peer-images.js';
import { newId } from '../model/ids.js';
import { omit } from '../model/omit.js';
import { tagsFor, tagSpecifications } from '../model/tag-params.js';
import { ApiError } from '../protocol/error.js';
import { flag, ids, name, text } from '../protocol/params.js';
import { defineAction, type Action } from './action.js';
import { tagAll } from './create-image.js';
import { noImage } from './find.js';
import { checkImageName } from './image-name.js';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CopyImage.html */
export const copyImage: Action = defineAction({
  name: 'CopyImage',
  params: {
    SourceImageId: ids.image,
    SourceRegion: name(),
    Name: text(128),
    Description: text(255).optional(),
    Encrypted: flag,
    KmsKeyId: text().optional(),
    ClientToken: text().optional(),
    TagSpecification: tagSpecifications,
  },
  check: (_context, params) => {
    tagsFor(params.TagSpecification, ['image', 'snapshot']);
    if (params.KmsKeyId === undefined || params.Encrypted === true) return;
    throw new ApiError(
      'InvalidParameterDependency',
      'The parameter KmsKeyId requires the parameter Encrypted to be set.',
    );
  },
  run: (context, params, call) =>
    context.tokens.once('CopyImage', call.params, async () => {
      checkImageName(context, params.Name);
      const id = newId('ami');
      const source = await adoptFiles(context, params, id);
      putPending(context, source, { id, ...params });
      tagAll(context, id, params.TagSpecification);
      context.work.queue(id, `complete ${id}`, () => complete(context, id));
      return { imageId: id };
    }),
});

/** Makes the source image's root file system available to this cloud, under the id of the new copy. */
async function adoptFiles(
  context: Context,
  {
    SourceImageId: imageId,
    SourceRegion: region,
  }: Readonly<Record<'SourceImageId' | 'SourceRegion', string>>,
  id: string,
): Promise<Entry> {
  const request = { imageId, account: context.accountId, keepAs: id };
  const isHere = region === context.region && context.store.images.get(imageId) !== undefined;
  try {
    const source = await (isHere ? offerImage(context, request) : context.peerImages(region, request));
    if (source === undefined) throw noImage(imageId);
    await context.host.images.adopt(id, { name: id, content: source.content });
    return source;
  } finally {
    await context.host.images.forget(id);
  }
}

interface Copy {
  readonly id: string;
  readonly Name: string;
  readonly Description?: string | undefined;
  readonly Encrypted?: boolean | undefined;
  readonly KmsKeyId?: string | undefined;
}

/**
 * Records the copy and its snapshots as pending. A copy of an encrypted image is always encrypted, with the default key unless another is
 * given.
 */
function putPending({ store, clock }: Context, { image }: Entry, copy: Copy): void {
  const { id, KmsKeyId } = copy;
  const devices = image.devices.map((device) => ({
    ...device,
    snapshotId: newId('snap'),
    encrypted: device.encrypted || copy.Encrypted === true,
  }));
  for (const { snapshotId, sizeGiB, encrypted } of devices) {
    store.snapshots.put(snapshotId, {
      id: snapshotId,
      volumeId: 'vol-ffffffff',
      sizeGiB,
      state: 'pending',
      encrypted,
      ...(KmsKeyId === undefined ? {} : { kmsKeyId: KmsKeyId }),
      description: `Copied for DestinationAmi ${id} from SourceAmi ${image.id}`,
      startTime: clock.now(),
      content: { kind: 'root', hostImageId: id },
    });
  }
  store.images.put(id, {
    ...omit(image, 'sourceInstanceId'),
    id,
    name: copy.Name,
    description: copy.Description ?? '',
    state: 'pending',
    owner: 'self',
    hostImageId: id,
    devices,
    createdAt: clock.now(),
  });
}

async function complete(context: Context, id: string): Promise<void> {
  const { images, snapshots } = context.store;
  await context.imageStore.save(id);
  await context.pause(context.latency.image);
  if (images.get(id)?.state !== 'pending') return;
  for (const { snapshotId } of images.get(id)?.devices ?? [])
    snapshots.change(snapshotId, (snapshot) => ({ ...snapshot, state: 'completed' }));
  images.change(id, (image) => ({ ...image, state: 'available' }));
}
