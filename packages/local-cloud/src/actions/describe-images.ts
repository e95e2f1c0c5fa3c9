import type { Context } from '../context.js';
import { type Filter, filterParams, matcher, type FilterTable } from '../model/filter.js';
import { page, pageParams } from '../model/page.js';
import { timestamp } from '../model/clock.js';
import type { Image } from '../model/image.js';
import { items, type XmlNode } from '../protocol/answer.js';
import { flag, ids, list, text } from '../protocol/params.js';
import { imageOwner, imageXml } from '../views/image.js';
import { defineAction, type Action } from './action.js';
import { noImage } from './find.js';
import { listVisible } from './list-visible.js';

function filters(accountId: string): FilterTable<Image> {
  return {
    architecture: (i) => i.architecture,
    'block-device-mapping.device-name': (i) => i.devices.map((d) => d.device),
    'block-device-mapping.snapshot-id': (i) => i.devices.map((d) => d.snapshotId),
    'block-device-mapping.volume-size': (i) => i.devices.map((d) => String(d.sizeGiB)),
    'block-device-mapping.encrypted': (i) => i.devices.map((d) => String(d.encrypted)),
    'creation-date': (i) => timestamp(i.createdAt),
    description: (i) => i.description,
    'ena-support': (i) => String(i.enaSupport),
    hypervisor: () => 'xen',
    'image-id': (i) => i.id,
    'image-type': () => 'machine',
    'is-public': (i) => String(i.owner !== 'self'),
    name: (i) => i.name,
    'owner-alias': (i) => (i.owner === 'amazon' ? 'amazon' : []),
    'owner-id': (i) => imageOwner(i, accountId),
    platform: () => [],
    'root-device-name': (i) => i.rootDeviceName,
    'root-device-type': () => 'ebs',
    'source-instance-id': (i) => i.sourceInstanceId,
    state: (i) => i.state,
    'virtualization-type': () => 'hvm',
  };
}

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeImages.html */
export const describeImages: Action = defineAction({
  name: 'DescribeImages',
  params: {
    ImageId: list(ids.image),
    Owner: list(text()),
    ExecutableBy: list(text()),
    IncludeDeprecated: flag,
    IncludeDisabled: flag,
    Filter: filterParams,
    ...pageParams,
  },
  async run(context, params) {
    const { store, accountId } = context;
    const tagsOf = (image: Image) => store.tags.findVisible(image.id) ?? {};
    const matches = matcher(filters(accountId), params.Filter, tagsOf);
    const owned = (image: Image) =>
      params.Owner === undefined ||
      params.Owner.some((owner) => owner === image.owner || owner === imageOwner(image, accountId));
    const executable = (image: Image) =>
      params.ExecutableBy === undefined ||
      params.ExecutableBy.includes(image.owner !== 'self' ? 'all' : 'self');
    const all = listVisible(store.images, params.ImageId, noImage).filter(
      (image) => image.state !== 'deregistered' && owned(image) && executable(image) && matches(image),
    );
    const { members, nextToken } = page(all, params);
    const isOpen = [params.ImageId, params.Owner, params.ExecutableBy].every((given) => given === undefined);
    const shared = isOpen ? await listSharedImages(context, params.Filter) : [];
    const own = members.map((image) => imageXml(image, accountId, tagsOf(image)));
    return { imagesSet: items([...own, ...shared]), nextToken };
  },
});

/** Returns the images shared by other accounts that the `image-id` filter names. As on EC2, the owner's tags are not visible. */
async function listSharedImages(
  context: Context,
  given: readonly Filter[] = [],
): Promise<readonly XmlNode[]> {
  const { store, region, accountId: account } = context;
  const named = given.find(({ name }) => name === 'image-id')?.values ?? [];
  const unknown = named.filter((id) => store.images.get(id) === undefined);
  const found = await Promise.all(unknown.map((imageId) => context.peerImages(region, { imageId, account })));
  return found.flatMap((peer) => {
    if (peer === undefined) return [];
    const image: Image = { ...peer.image, state: 'available', owner: 'self' };
    return matcher(filters(peer.ownerId), given, () => ({}))(image)
      ? [imageXml(image, peer.ownerId, {})]
      : [];
  });
}
