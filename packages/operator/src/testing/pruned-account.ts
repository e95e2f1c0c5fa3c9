import type { Filter, Image, LaunchTemplate, Tag, Volume } from '@aws-sdk/client-ec2';
import { prune } from '@moult/image-builder';
import { tagList, tagRecord } from '@moult/image-builder/internal';
import type { BuildContext } from '../commands/build/build-context.js';
import { readImageStandings } from '../commands/prune-images/read-standings.js';
import { imageIdentity } from '../definition/resolved.js';
import { awsClients } from './aws-clients.js';
import type { BuildCloud, BuildProject } from './build-project.js';
import { resolved } from './definitions.js';
import { MemoryObjects } from './memory-objects.js';
import { terraformState } from './recorded-session.js';
import { description } from './test-session.js';

/** The images, launch templates, volumes and state bucket of one region. */
class PrunedRegion {
  readonly images: Map<string, Image> = new Map();
  readonly templates: Map<string, LaunchTemplate & { readonly images: string[] }> = new Map();
  readonly volumes: Volume[] = [];
  readonly store: MemoryObjects = new MemoryObjects();
  /** Set to make DescribeImages fail. */
  outage: Error | undefined;

  /** Leaves what `moult apply` does: a version of the launch template, Terraform's state and the record of the deployment. */
  apply(environment: string, imageId: string): void {
    const id = `lt-${environment}`;
    const previous = this.templates.get(id)?.images.at(-1);
    const version = this.addTemplateVersion(id, imageId, {
      'moult:environment': environment,
      'moult:cluster': 'orders',
    });
    const deployed = (image: string | undefined) =>
      image === undefined ? null : { definition: resolved(), imageId: image };
    const record = {
      version: 1,
      current: deployed(imageId),
      previous: deployed(previous),
      direction: 'forward',
    };
    const state = terraformState({ ...description, imageId, launchTemplate: { id, version } });
    this.store.objects.set(`moult/${environment}/orders/definition.json`, JSON.stringify(record));
    this.store.objects.set(`terraform/${environment}/orders`, state);
  }

  /** Creates the template if needed, and returns the number of the new version. */
  addTemplateVersion(id: string, imageId: string, tags: Readonly<Record<string, string>> = {}): number {
    const template = this.templates.get(id) ?? { LaunchTemplateId: id, Tags: tagList(tags), images: [] };
    this.templates.set(id, template);
    return template.images.push(imageId);
  }

  /** Stores the manifest of an expired backup of `ENV/CLUSTER`. */
  backUp(owner: string, imageId: string): void {
    const manifest = {
      version: 1,
      id: '20200101-000000',
      environment: owner.split('/')[0],
      service: 'etcd',
      serviceVersion: '3.5.16',
      release: 'orders',
      imageId,
      requiresLogin: true,
      at: '2020-01-01T00:00:00.000Z',
      expires: '2020-01-31T00:00:00.000Z',
      data: { kind: 'snapshot', bytes: 1 },
    };
    this.store.objects.set(`moult/${owner}/backups/${manifest.id}/manifest.json`, JSON.stringify(manifest));
  }

  /** Replaces an image's tags with a function of them. */
  retag(imageId: string, change: (tags: Readonly<Record<string, string>>) => Record<string, string>): void {
    const image = this.images.get(imageId);
    if (image !== undefined) image.Tags = tagList(change(tagRecord(image.Tags)));
  }
}

interface Request {
  readonly Filters?: readonly Filter[];
  readonly ImageIds?: readonly string[];
  readonly ImageId: string;
  readonly LaunchTemplateId: string;
  readonly TagSpecifications: readonly { readonly Tags: Tag[] }[];
}

/** An account in memory, in which the real `moult build` and `moult image prune` run. Each image is a day newer than the last. */
export class PrunedAccount implements BuildCloud {
  readonly account: string = '111111111111';
  readonly #regions = new Map<string, PrunedRegion>();
  #created = 0;

  readonly ec2: BuildContext['ec2'] = (region) => Promise.resolve(this.#open(region).ec2Reads);

  readonly bake: BuildContext['bake'] = ({ definition, access }, { tags }) => {
    const { name, version } = imageIdentity(definition);
    const own = { 'moult:image': name, 'moult:version': version, 'moult:status': 'tested' };
    const imageId = this.#add(access.region ?? '', tagList({ ...tags, ...own }));
    return Promise.resolve({ imageId, base: { imageId: 'ami-00000000', name: 'debian-12' } });
  };

  region(name: string): PrunedRegion {
    const region = this.#regions.get(name) ?? new PrunedRegion();
    this.#regions.set(name, region);
    return region;
  }

  /** Prunes a region with `--keep 1`, and returns the reason for each image that is kept. */
  async prune(project: BuildProject, region: string): Promise<Readonly<Record<string, string>>> {
    const { images } = await prune(this.#open(region).ec2Reads, {
      keep: 1,
      dryRun: false,
      readStandings: (ec2, all) =>
        readImageStandings(project.invocation, ec2, all, (name) => this.#open(name)),
    });
    const kept = images.filter(({ image }) => this.region(region).images.has(image.imageId));
    return Object.fromEntries(kept.map(({ image, because }) => [image.imageId, because]));
  }

  #add(region: string, Tags: Tag[]): string {
    this.#created += 1;
    const id = String(this.#created).padStart(8, '0');
    this.region(region).images.set(`ami-${id}`, {
      ImageId: `ami-${id}`,
      State: 'available',
      CreationDate: new Date(Date.UTC(2020, 0, this.#created)).toISOString(),
      BlockDeviceMappings: [{ Ebs: { SnapshotId: `snap-${id}` } }],
      Tags,
    });
    return `ami-${id}`;
  }

  #open(name: string): ReturnType<typeof awsClients> & Disposable {
    const { images, templates, volumes, store, outage } = this.region(name);
    const answers = {
      GetCallerIdentityCommand: { Account: this.account, Arn: `arn:aws:iam::${this.account}:user/ada` },
      DescribeImagesCommand: (request: Request) =>
        outage ?? { Images: [...images.values()].filter((image) => isSelected(image, request)) },
      CopyImageCommand: ({ TagSpecifications: [image] }: Request) => ({
        ImageId: this.#add(name, image?.Tags ?? []),
      }),
      DescribeLaunchTemplatesCommand: { LaunchTemplates: [...templates.values()] },
      // EC2 lists the newest version first.
      DescribeLaunchTemplateVersionsCommand: ({ LaunchTemplateId }: Request) => ({
        LaunchTemplateVersions: templates
          .get(LaunchTemplateId)
          ?.images.map((ImageId, at) => ({ VersionNumber: at + 1, LaunchTemplateData: { ImageId } }))
          .reverse(),
      }),
      DescribeVolumesCommand: { Volumes: volumes },
      CreateTagsCommand: ({ Resources: [imageId = ''], Tags }: { Resources: string[]; Tags: Tag[] }) => {
        this.region(name).retag(imageId, (tags) => ({ ...tags, ...tagRecord(Tags) }));
        return {};
      },
      DeregisterImageCommand: ({ ImageId }: Request) => ({ Return: images.delete(ImageId) }),
      DeleteSnapshotCommand: {},
      DescribeImageAttributeCommand: {},
      DescribeInstancesCommand: {},
      DescribeSnapshotsCommand: {},
    };
    const clients = awsClients(answers, store);
    Object.assign(clients.ec2Reads.config, { region: () => Promise.resolve(name) });
    return { ...clients, [Symbol.dispose]: () => undefined };
  }
}

function isSelected({ ImageId = '', State, Tags }: Image, { Filters = [], ImageIds }: Request): boolean {
  const tags = tagRecord(Tags);
  const matches = ({ Name = '', Values = [] }: Filter): boolean => {
    if (Name === 'tag-key') return Values.some((key) => key in tags);
    const value = { 'image-id': ImageId, state: State }[Name] ?? tags[Name.replace('tag:', '')];
    return Values.includes(value ?? '');
  };
  return (ImageIds?.includes(ImageId) ?? true) && Filters.every(matches);
}
