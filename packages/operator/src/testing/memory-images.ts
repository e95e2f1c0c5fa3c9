import { EC2Client, type Filter, type Image, type Tag, type TagSpecification } from '@aws-sdk/client-ec2';
import { tagList, tagRecord } from '@moult/image-builder/internal';
import type { BakeSettings } from '../commands/build/build-context.js';
import { imageIdentity } from '../definition/resolved.js';
import type { BuildCloud } from './build-project.js';

interface Input {
  readonly Filters?: readonly Filter[];
  readonly Resources?: readonly string[];
  readonly Tags?: readonly Tag[];
  readonly TagSpecifications?: readonly TagSpecification[];
}

/** The images of one account in memory, and a builder that makes a new one each time. Image ids are unique, so regions are not kept apart. */
export class MemoryImages implements BuildCloud {
  readonly account: string = '111111111111';
  readonly images: Map<string, Image> = new Map();
  readonly builds: (BakeSettings & { readonly version: string })[] = [];
  /** Every call except `DescribeImages`. */
  readonly changes: { readonly action: string; readonly region: string; readonly input: object }[] = [];
  /** The values of all `DescribeImages` filters so far. */
  readonly queried: string[] = [];
  /** The service version that the builder obtains. Default: the definition's. */
  obtained: string | undefined;
  /** The state in which a new copy stays. */
  copyState: NonNullable<Image['State']> = 'available';

  readonly bake: BuildCloud['bake'] = async ({ definition }, settings) => {
    const { name, version } = definition.service;
    settings.onSources?.([{ name, kind: 'url', version: this.obtained ?? version, sha256: '', from: '' }]);
    this.builds.push({ ...settings, ...imageIdentity(definition) });
    const own = {
      'moult:status': 'tested',
      'moult:sources': `etcd=url:${version}:0`,
      'moult:vpc-blocks': 'all',
    };
    const imageId = this.#add('available', tagList({ ...settings.tags, ...own }));
    return Promise.resolve({ imageId, base: { imageId: 'ami-00000000', name: 'debian-12' } });
  };

  readonly ec2: BuildCloud['ec2'] = (region) => {
    const send = (command: { readonly input: Input }): Promise<unknown> =>
      Promise.resolve(this.#answer(command.constructor.name.replace(/Command$/, ''), region, command.input));
    return Promise.resolve(Object.assign(new EC2Client({ region }), { send }));
  };

  tag(imageId: string, tags: Readonly<Record<string, string>>): void {
    const image = this.images.get(imageId);
    if (image !== undefined) image.Tags = tagList({ ...tagRecord(image.Tags), ...tags });
  }

  #answer(action: string, region: string, input: Input): unknown {
    const { Filters = [], Resources = [], Tags, TagSpecifications = [] } = input;
    this.queried.push(...Filters.flatMap(({ Values = [] }) => Values));
    if (action === 'DescribeImages')
      return {
        Images: [...this.images.values()].filter((image) => Filters.every((one) => matches(image, one))),
      };
    this.changes.push({ action, region, input });
    for (const id of Resources) this.tag(id, tagRecord(Tags));
    return action === 'CopyImage' ? { ImageId: this.#add(this.copyState, TagSpecifications[0]?.Tags) } : {};
  }

  #add(State: Image['State'], Tags: Tag[] | undefined): string {
    const id = String(this.builds.length + this.changes.length).padStart(8, '0');
    const BlockDeviceMappings = [{ Ebs: { SnapshotId: `snap-${id}` } }];
    this.images.set(`ami-${id}`, { ImageId: `ami-${id}`, State, Tags, BlockDeviceMappings });
    return `ami-${id}`;
  }
}

function matches({ ImageId, State, Tags }: Image, { Name = '', Values = [] }: Filter): boolean {
  const value = Name === 'image-id' ? ImageId : Name === 'state' ? State : tagRecord(Tags)[Name.slice(4)];
  return Values.includes(value ?? '');
}
