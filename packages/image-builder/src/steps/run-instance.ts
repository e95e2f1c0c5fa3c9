import { createHash } from 'node:crypto';
import { type _InstanceType, RunInstancesCommand, type RunInstancesCommandOutput } from '@aws-sdk/client-ec2';
import { failureOf, poll } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import type { BuildRun } from '../build/run.js';
import { markTags, tags } from '../build/tags.js';
import type { Access } from './access.js';
import type { Launch } from './launch.js';

/** How long to wait for a new resource to become visible in EC2's eventually consistent API (ms). */
const visibleMs = 60_000;

type LaunchContext = Pick<BuildRun, 'settings' | 'mark' | 'loaded' | 'base'>;

/**
 * Launches an instance, retrying while the new key pair, security group or image is not yet visible. The client token makes retries
 * idempotent.
 */
export async function runInstance(run: LaunchContext, access: Access, what: Launch): Promise<string> {
  const { ec2, signal } = run.settings;
  const command = launchCommand(run, access, what);
  const { Instances = [] } = await poll<RunInstancesCommandOutput>(
    async () => {
      try {
        // RunInstances gets no abort signal, because an instance whose id was never received would keep running.
        return { kind: 'done', value: await ec2.send(command) };
      } catch (error) {
        const failure = failureOf(error);
        if (failure.kind === 'again') return { kind: 'not-yet', because: failure.because };
        throw error;
      }
    },
    {
      what: `a launch of the ${what.role} instance`,
      everyMs: 1_000,
      deadlineMs: visibleMs,
      signal,
      isFatal: () => true,
    },
  );
  const id = Instances[0]?.InstanceId;
  if (id === undefined) throw new BuildRefused('launch', 'RunInstances returned no instance.');
  return id;
}

function launchCommand(
  { mark, loaded, base, settings }: LaunchContext,
  access: Access,
  what: Launch,
): RunInstancesCommand {
  const Tags = markTags(mark);
  const own = tags(mark.tags ?? {});
  // Encrypt the instance's root volume with the requested KMS key, because the image's snapshot inherits that key.
  const key = settings.kmsKey === undefined ? {} : { KmsKeyId: settings.kmsKey };
  const { rootGiB } = loaded.definition;
  const size = rootGiB === undefined ? {} : { VolumeSize: rootGiB };
  return new RunInstancesCommand({
    ImageId: what.imageId,
    // The cast is safe because EC2 validates the instance type, which may be newer than this SDK.
    InstanceType: loaded.definition.instanceType as _InstanceType,
    MinCount: 1,
    MaxCount: 1,
    KeyName: access.keyName,
    SecurityGroupIds: [access.groupId],
    SubnetId: access.subnetId,
    UserData: Buffer.from(what.userData).toString('base64'),
    // The token makes a retry after a lost response return the same instance.
    ClientToken: createHash('sha256').update(`${access.keyName} ${what.role}`).digest('hex').slice(0, 64),
    MetadataOptions: {
      HttpTokens: 'required',
      HttpPutResponseHopLimit: 1,
      InstanceMetadataTags: 'enabled',
    },
    BlockDeviceMappings: [
      { DeviceName: base.rootDevice, Ebs: { Encrypted: true, ...key, ...size, DeleteOnTermination: true } },
    ],
    TagSpecifications: [
      { ResourceType: 'instance', Tags },
      { ResourceType: 'volume', Tags },
      ...(own.length === 0 ? [] : [{ ResourceType: 'network-interface' as const, Tags: own }]),
    ],
  });
}
