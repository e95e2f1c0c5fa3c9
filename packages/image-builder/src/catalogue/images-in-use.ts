import {
  paginateDescribeInstances,
  paginateDescribeLaunchTemplates,
  paginateDescribeLaunchTemplateVersions,
  type EC2Client,
} from '@aws-sdk/client-ec2';
import { tagRecord } from '../build/tags.js';

/** A launch template, and the images that its versions name. */
export interface TemplateImages {
  readonly id: string;
  readonly tags: Readonly<Record<string, string>>;
  /** The image of the latest version. Undefined if that version names none. */
  readonly latest: string | undefined;
  /** The images of all versions. */
  readonly all: readonly string[];
}

/**
 * Returns the ids of images used by any instance, including stopped ones, or by any launch template version. Of the templates with an id
 * in `latestOnly`, only the latest version counts.
 */
export async function listImagesInUse(
  ec2: EC2Client,
  latestOnly: ReadonlySet<string> = new Set(),
): Promise<ReadonlySet<string>> {
  const [run, templates] = await Promise.all([runByInstances(ec2), listTemplateImages(ec2)]);
  const named = templates.flatMap(({ id, latest, all }) => (latestOnly.has(id) ? (latest ?? []) : all));
  return new Set([...run, ...named]);
}

async function runByInstances(client: EC2Client): Promise<string[]> {
  const used: string[] = [];
  const Filters = [{ Name: 'instance-state-name', Values: ['pending', 'running', 'stopping', 'stopped'] }];
  for await (const { Reservations = [] } of paginateDescribeInstances({ client }, { Filters })) {
    for (const { Instances = [] } of Reservations)
      used.push(...Instances.flatMap(({ ImageId }) => ImageId ?? []));
  }
  return used;
}

/** Lists all launch templates of the account and region. */
export async function listTemplateImages(client: EC2Client): Promise<readonly TemplateImages[]> {
  const templates: TemplateImages[] = [];
  for await (const { LaunchTemplates = [] } of paginateDescribeLaunchTemplates({ client }, {})) {
    for (const { LaunchTemplateId: id, Tags } of LaunchTemplates)
      if (id !== undefined)
        templates.push({ id, tags: tagRecord(Tags), ...(await readVersions(client, id)) });
  }
  return templates;
}

async function readVersions(
  client: EC2Client,
  LaunchTemplateId: string,
): Promise<Pick<TemplateImages, 'all' | 'latest'>> {
  const images = new Map<number, string | undefined>();
  for await (const page of paginateDescribeLaunchTemplateVersions({ client }, { LaunchTemplateId }))
    for (const { VersionNumber = 0, LaunchTemplateData } of page.LaunchTemplateVersions ?? [])
      images.set(VersionNumber, LaunchTemplateData?.ImageId);
  return {
    latest: images.get(Math.max(...images.keys())),
    all: [...images.values()].filter((image) => image !== undefined),
  };
}
