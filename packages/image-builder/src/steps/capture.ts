import {
  CreateImageCommand,
  DescribeImagesCommand,
  StopInstancesCommand,
  type Tag,
} from '@aws-sdk/client-ec2';
import { isFatalAwsError, poll } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import type { BuildRun } from '../build/run.js';
import { stamp } from '../build/stamp.js';
import { buildFeatureTags, markTags, tagKeys, tags } from '../build/tags.js';
import { removeImage } from '../catalogue/remove-image.js';
import { sourcesTag } from './sources-tag.js';
import { readInstanceState } from './terminate.js';

const stopMs = 600_000;

/** The time limit for creating an image, which copies the whole root volume (ms). AWS documents no bound, and it can take tens of minutes. */
const imageMs = 3_600_000;

/** Stops the instance, so that its file system is consistent in the image. */
export async function stop(
  { settings }: BuildRun,
  instanceId: string,
  tell: (news: string) => void,
): Promise<void> {
  await settings.ec2.send(new StopInstancesCommand({ InstanceIds: [instanceId] }));
  await poll(
    async (abortSignal) => {
      const state = await readInstanceState(settings.ec2, instanceId, abortSignal);
      return state === 'stopped'
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: `it is ${state}` };
    },
    { what: `${instanceId} to stop`, everyMs: 200, deadlineMs: stopMs, signal: settings.signal, tell },
  );
}

/** Creates the image and waits until it is available. It has the status `candidate` and the build's tags until it is published. */
export async function capture(
  run: BuildRun,
  instanceId: string,
  tell: (news: string) => void,
): Promise<string> {
  const { settings, loaded, mark, undo } = run;
  const { name, version } = loaded.definition;
  const marked = [...markTags(mark).filter(({ Key }) => Key !== 'Name'), ...imageTags(run)];
  const { ImageId: imageId } = await settings.ec2.send(
    new CreateImageCommand({
      InstanceId: instanceId,
      Name: `${name}-${version}-${stamp(settings.now())}-${run.digest.slice(0, 12)}`,
      Description: `${name} ${version}, built by Moult from ${run.base.name}`.slice(0, 255),
      TagSpecifications: [
        { ResourceType: 'image', Tags: marked },
        { ResourceType: 'snapshot', Tags: marked },
      ],
    }),
  );
  if (imageId === undefined) throw new BuildRefused('launch', 'CreateImage returned no image id.');
  undo.add({ what: `image ${imageId}`, step: 'remove image' }, () => removeImage(settings.ec2, imageId));
  await poll(
    async (abortSignal) => {
      const found = (
        await settings.ec2.send(new DescribeImagesCommand({ ImageIds: [imageId] }), { abortSignal })
      ).Images?.[0];
      if (found?.State === 'available') return { kind: 'done', value: undefined };
      if (found?.State === 'failed') {
        throw new BuildRefused(
          'launch',
          `${imageId} failed: ${found.StateReason?.Message ?? 'no reason given'}.`,
        );
      }
      return { kind: 'not-yet', because: `it is ${found?.State ?? 'not shown yet'}` };
    },
    {
      what: `the image ${imageId}`,
      everyMs: 300,
      deadlineMs: imageMs,
      signal: settings.signal,
      tell,
      isFatal: (error) => error instanceof BuildRefused || isFatalAwsError(error),
    },
  );
  return imageId;
}

function imageTags({ loaded, digest, base, sources }: BuildRun): Tag[] {
  const { name, version } = loaded.definition;
  // Detect from its scripts whether the image supports VPCs with several CIDR blocks: they then read this metadata key. Testing it at boot
  // would need such a VPC.
  const readsAllBlocks = [...loaded.contents.values()].some((bytes) =>
    bytes.includes('vpc-ipv4-cidr-blocks'),
  );
  return tags({
    Name: `${name} ${version}`,
    [tagKeys.image]: name,
    [tagKeys.version]: version,
    [tagKeys.digest]: digest,
    [tagKeys.status]: 'candidate',
    [tagKeys.base]: base.imageId,
    [tagKeys.sources]: sourcesTag(loaded.definition, sources),
    ...(readsAllBlocks ? { [tagKeys.vpcBlocks]: 'all' } : {}),
    ...buildFeatureTags(loaded.definition.files.map(({ to }) => to)),
  });
}
