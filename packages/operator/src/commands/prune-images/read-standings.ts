import { type EC2Client, paginateDescribeVolumes } from '@aws-sdk/client-ec2';
import { parseVolumeUse, tagKeys, tagOf } from '@moult/aws/internal';
import {
  type CatalogueImage,
  listImages,
  listTemplateImages,
  type ProjectStandings,
} from '@moult/image-builder/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { accessFrom } from '../../account/cloud-access.js';
import { withVariables } from '../../account/command-setup.js';
import { openClients, readAccountId } from '../../account/open-account.js';
import { chooseStateBucket, type StateBucket, verifyBucketOwner } from '../../account/state-bucket.js';
import { loadClusters } from '../../definition/load.js';
import { lockFileName, readLockFile } from '../../definition/lock-file.js';
import {
  type DefinedCluster,
  definedConfig,
  type DefinedInvocation,
  resolveDefinedCluster,
} from '../../locate/defined-cluster.js';
import { readRecordedImages, type RecordedImages } from './bucket-needs.js';
import { type ImageNeed, isImageOrCopy, judgeImages, type ProjectCluster } from './judge-images.js';

/** Opens the clients of a region, with the command's credentials. */
export type OpenRegion = (region: string) => ReturnType<typeof openClients>;

/** One environment of a defined cluster. */
interface Site {
  readonly cluster: DefinedCluster;
  readonly bucket: StateBucket;
  /** Whether the environment is in the account and the region whose images are pruned. */
  readonly isHere: boolean;
}

/**
 * Reads which of a region's images the clusters of `moult.config.ts` need, for `image prune`. Changes nothing.
 * Safety rule: it rejects if the definition, a lock file or a record cannot be read, because any image could then be needed.
 */
export async function readImageStandings(
  invocation: DefinedInvocation,
  ec2: EC2Client,
  images: readonly CatalogueImage[],
  open: OpenRegion = (region) =>
    openClients(withVariables(accessFrom(invocation.environment, region), invocation.environment)),
): Promise<ProjectStandings> {
  const sites = await listSites(invocation, await ec2.config.region(), open);
  if (sites.length === 0) return { images: new Map(), templates: new Set() };
  const records = await readBuckets(sites, open);
  const needs = [
    ...(await listPins(sites)),
    ...records.flatMap(({ deployed, backups }) => [...deployed, ...backups]),
    ...(await listVolumeImages(ec2)),
  ];
  const clusters: ProjectCluster[] = [];
  for (const [name, own] of Map.groupBy(sites, ({ cluster }) => cluster.definition.name)) {
    const recorded = records.filter(({ id }) => id.cluster === name);
    const traced = await traceBackups(recorded, own, images, open);
    needs.push(...traced.needs);
    clusters.push({ ...describeCluster(name, own, recorded), doubts: traced.doubts });
  }
  return {
    images: judgeImages(images, { clusters, needs, templates: await listTemplateImages(ec2) }),
    templates: new Set(clusters.flatMap(({ templates }) => templates)),
  };
}

async function listSites(
  invocation: DefinedInvocation,
  region: string,
  open: OpenRegion,
): Promise<readonly Site[]> {
  const clusters = await Promise.all(
    (await loadClusters(invocation.folder)).flatMap((written) =>
      Object.keys(written.environments).map((name) => resolveDefinedCluster(invocation, written, name)),
    ),
  );
  if (clusters.length === 0) return [];
  const cloud = accessFrom(invocation.environment, region);
  using clients = open(region);
  const account = await readAccountId(clients, cloud);
  return clusters.map((cluster) => {
    // Finding the bucket needs no key pair, so a placeholder stands in for it.
    const config = definedConfig(cluster, cluster.definition, { keyPair: 'unused', region });
    const isHere = config.region === region && (cluster.access.account ?? account) === account;
    return { cluster, bucket: chooseStateBucket(config, account, cloud.kind), isHere };
  });
}

async function readBuckets(sites: readonly Site[], open: OpenRegion): Promise<readonly RecordedImages[]> {
  const buckets = new Map(sites.filter(({ isHere }) => isHere).map(({ bucket }) => [bucket.name, bucket]));
  const records: RecordedImages[] = [];
  for (const bucket of buckets.values()) {
    // Each bucket gets its own client, because a client expects one owner of all buckets.
    using clients = open(bucket.region);
    if ((await verifyBucketOwner(clients, bucket)) === 'exists')
      records.push(...(await readRecordedImages(clients, bucket.name)));
  }
  return records;
}

/** Every pin of the project's lock files, even one that no definition uses any more, and the images of its adopted clusters. */
async function listPins(sites: readonly Site[]): Promise<readonly ImageNeed[]> {
  const folders = new Set(sites.map(({ cluster }) => cluster.imageFolder));
  const locks = await Promise.all([...folders].map(readLockFile));
  const pinned = locks
    .flatMap((lock) => Object.entries(lock))
    .flatMap(([name, pins]) =>
      Object.values(pins).map(({ imageId }) => ({ imageId, because: `${lockFileName} pins it for ${name}` })),
    );
  const named = sites.flatMap(({ cluster: { definition } }) => {
    const { name, image } = definition;
    return image.id === undefined
      ? []
      : [{ imageId: image.id, because: `the definition of ${name} names it` }];
  });
  return [...pinned, ...named];
}

/** A repair launches the image that last used a node's data volume, which may be older than the records' images. */
async function listVolumeImages(client: EC2Client): Promise<readonly ImageNeed[]> {
  const needs: ImageNeed[] = [];
  const Filters = [{ Name: 'tag-key', Values: [tagKeys.lastUse] }];
  for await (const { Volumes = [] } of paginateDescribeVolumes({ client }, { Filters })) {
    for (const { VolumeId = '', Tags } of Volumes) {
      const use = parseVolumeUse(VolumeId, tagOf(Tags, tagKeys.lastUse));
      if (use !== null)
        needs.push({ imageId: use.imageId, because: `the data on ${VolumeId} last ran on it` });
    }
  }
  return needs;
}

function describeCluster(
  name: string,
  sites: readonly Site[],
  records: readonly RecordedImages[],
): Omit<ProjectCluster, 'doubts'> {
  const own = records.filter((record) => findSite(sites, record)?.isHere === true);
  return {
    name,
    environments: sites.flatMap(({ cluster }) => cluster.environment ?? []),
    pins: sites.flatMap(({ cluster }) => cluster.pinned?.imageId ?? []),
    templates: own.flatMap(({ template }) => template ?? []),
  };
}

function findSite(sites: readonly Site[], { id }: RecordedImages): Site | undefined {
  return sites.find(({ cluster }) => cluster.environment === id.environment);
}

/**
 * Finds the originals of the images that a cluster's copied backups name. Their source may run a copy, whose id no image here refers to:
 * only the source's region knows its original. Safety rule: an image that cannot be traced is a doubt about all images of the cluster.
 */
async function traceBackups(
  records: readonly RecordedImages[],
  sites: readonly Site[],
  images: readonly CatalogueImage[],
  open: OpenRegion,
): Promise<{ readonly needs: readonly ImageNeed[]; readonly doubts: readonly string[] }> {
  const [needs, doubts]: [ImageNeed[], string[]] = [[], []];
  for (const record of records) {
    const source = findSite(sites, record);
    if (source?.isHere === true) continue;
    for (const [imageId, { because }] of new Map(record.backups.map((need) => [need.imageId, need]))) {
      const original = await findOriginal(imageId, source, images, open);
      if (original.kind === 'found') needs.push({ imageId: original.imageId, because });
      else
        doubts.push(
          `a backup of ${record.id.environment}/${record.id.cluster} needs ${imageId}, whose original is unknown: ${original.because}`,
        );
    }
  }
  return { needs, doubts };
}

async function findOriginal(
  imageId: string,
  source: Site | undefined,
  images: readonly CatalogueImage[],
  open: OpenRegion,
): Promise<
  | { readonly kind: 'found'; readonly imageId: string }
  | { readonly kind: 'unknown'; readonly because: string }
> {
  if (images.some((image) => isImageOrCopy(image, imageId))) return { kind: 'found', imageId };
  if (source === undefined)
    return { kind: 'unknown', because: 'this project does not define that environment' };
  const { region } = source.bucket;
  using clients = open(region);
  try {
    const [image] = await listImages(clients.ec2Reads, { imageId });
    if (image !== undefined) return { kind: 'found', imageId: image.copyOf ?? imageId };
    return { kind: 'unknown', because: `this account has no such image in ${region}` };
  } catch (error) {
    return { kind: 'unknown', because: errorMessage(error) };
  }
}
