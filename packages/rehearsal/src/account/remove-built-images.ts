import { DeleteTagsCommand, type EC2Client, paginateDescribeImages } from '@aws-sdk/client-ec2';
import { poll, tagKeys } from '@moult/aws/internal';
import { findMarked, listImagesInUse, removeImage, removeLeftover } from '@moult/image-builder/internal';
import { rehearsalTag } from './tag-build-resources.js';

/** Retry interval and timeout (ms) for deleting a resource. A dependency that blocks a deletion disappears within minutes. */
const polling = { everyMs: 1_000, deadlineMs: 300_000 };

/** Deletes the leftovers of a rehearsal's unfinished image builds, found by their build tag. Finished images no longer have that tag. */
export async function removeKilledBuilds(
  client: EC2Client,
  environment: string,
  say: (line: string) => void,
): Promise<void> {
  for (const leftover of await findMarked(client)) {
    if (leftover.tags[rehearsalTag] !== environment) continue;
    const { kind, id } = leftover;
    say(`removing ${kind} ${id}`);
    await poll(
      async () => {
        await removeLeftover(client, leftover);
        return { kind: 'done', value: undefined };
      },
      { ...polling, what: `the deletion of ${kind} ${id}` },
    );
  }
}

/** Deletes the images built for a rehearsal. An image that is in use elsewhere is kept, and loses the rehearsal's tags. */
export async function removeBuiltImages(
  client: EC2Client,
  environment: string,
  say: (line: string) => void,
): Promise<void> {
  const built = await listImagesBuiltFor(client, environment);
  const used = built.length === 0 ? new Set<string>() : await listImagesInUse(client);
  for (const id of built) {
    if (used.has(id)) {
      say(`keeping image ${id}, because it is in use`);
      const Tags = [{ Key: rehearsalTag }, { Key: tagKeys.expires }];
      await client.send(new DeleteTagsCommand({ Resources: [id], Tags }));
    } else {
      say(`removing image ${id}`);
      await removeImage(client, id);
    }
  }
}

async function listImagesBuiltFor(client: EC2Client, environment: string): Promise<readonly string[]> {
  const ids: string[] = [];
  const Filters = [{ Name: `tag:${rehearsalTag}`, Values: [environment] }];
  for await (const { Images = [] } of paginateDescribeImages({ client }, { Owners: ['self'], Filters }))
    ids.push(...Images.flatMap(({ ImageId }) => ImageId ?? []));
  return ids;
}
