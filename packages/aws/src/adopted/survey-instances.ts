import {
  DescribeInstanceAttributeCommand,
  type EC2Client,
  type Filter,
  paginateDescribeInstances,
} from '@aws-sdk/client-ec2';
import { z } from 'zod';
import { describeInstances, type InstanceFacts } from '../ec2/instance.js';

/** How the operator selects the instances of a cluster. */
export type InstanceSelection =
  | { readonly by: 'id'; readonly ids: readonly string[] }
  /** Selects instances by the value of their `Name` tag. */
  | { readonly by: 'name'; readonly names: readonly string[] }
  | { readonly by: 'tag'; readonly key: string; readonly value: string };

/** What EC2 reports about an instance that Moult did not create. */
export interface InstanceSurvey extends InstanceFacts {
  /** For example `m6i.large`. */
  readonly instanceType?: string;
  /** Name of the key pair that it was launched with; null for none. */
  readonly keyPair: string | null;
  /** Whether the root device is instance store instead of EBS. */
  readonly rootIsLocal: boolean;
  /** The raw user data, which may be compressed; null if there is none. */
  readonly userData: Uint8Array | null;
}

const moreSchema = z.object({
  InstanceId: z.string(),
  InstanceType: z.string().optional(),
  KeyName: z.string().optional(),
  RootDeviceType: z.string().default('ebs'),
});

/** Finds and describes the selected instances that are not terminated, sorted by name and id. */
export async function surveyInstances(
  ec2: EC2Client,
  meant: InstanceSelection,
): Promise<readonly InstanceSurvey[]> {
  const states = ['pending', 'running', 'stopping', 'stopped'];
  const which = { Filters: [filterFor(meant), { Name: 'instance-state-name', Values: states }] };
  const [found, more] = await Promise.all([describeInstances(ec2, which), describeMore(ec2, which)]);
  return Promise.all(
    found
      .toSorted((one, other) => sortKey(one).localeCompare(sortKey(other), 'en', { numeric: true }))
      .map(async (facts) => {
        const own = more.find(({ InstanceId }) => InstanceId === facts.id);
        return {
          ...facts,
          instanceType: own?.InstanceType ?? '',
          keyPair: own?.KeyName ?? null,
          rootIsLocal: own?.RootDeviceType === 'instance-store',
          userData: await readUserData(ec2, facts.id),
        };
      }),
  );
}

function filterFor(meant: InstanceSelection): Filter {
  switch (meant.by) {
    case 'id':
      return { Name: 'instance-id', Values: [...meant.ids] };
    case 'name':
      return { Name: 'tag:Name', Values: [...meant.names] };
    case 'tag':
      return { Name: `tag:${meant.key}`, Values: [meant.value] };
  }
}

function sortKey({ id, tags }: InstanceFacts): string {
  return `${tags.find(({ Key }) => Key === 'Name')?.Value ?? ''} ${id}`;
}

async function describeMore(
  ec2: EC2Client,
  which: { readonly Filters: Filter[] },
): Promise<readonly z.infer<typeof moreSchema>[]> {
  const found: z.infer<typeof moreSchema>[] = [];
  for await (const page of paginateDescribeInstances({ client: ec2 }, which)) {
    for (const { Instances = [] } of page.Reservations ?? [])
      found.push(...z.array(moreSchema).parse(Instances));
  }
  return found;
}

async function readUserData(ec2: EC2Client, id: string): Promise<Uint8Array | null> {
  const asked = new DescribeInstanceAttributeCommand({ InstanceId: id, Attribute: 'userData' });
  const { UserData } = await ec2.send(asked);
  const text = UserData?.Value ?? '';
  return text === '' ? null : Buffer.from(text, 'base64');
}
