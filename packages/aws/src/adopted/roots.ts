import {
  CreateReplaceRootVolumeTaskCommand,
  CreateTagsCommand,
  DeleteVolumeCommand,
  type EC2Client,
  paginateDescribeReplaceRootVolumeTasks,
} from '@aws-sdk/client-ec2';
import { done, type Roots } from '@moult/rolling-upgrade';
import type {
  Call,
  EffectOf,
  Outcome,
  RootsQuery,
  ObservedRoots,
  ObservedRootTask,
} from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { failureOf, errorLine } from '../calls/failure-of.js';
import { fenced } from '../calls/fence.js';
import { describeByIds } from '../ec2/by-ids.js';
import { ownerTags } from '../ec2/cluster.js';
import { describeInstances } from '../ec2/instance.js';
import type { Ec2Parts } from '../ec2/machines.js';
import { describeSnapshots, Snapshots, type SnapshotSettings } from '../ec2/snapshots.js';
import { tagKeys, tagOf, toTags } from '../ec2/tags.js';
import { describeVolumes } from '../ec2/volume.js';
import { inheritTags } from './inherit-tags.js';
import { type AdoptedSite, siteOf } from './site.js';

/**
 * Implements the engine's `Roots` interface (root volume replacement) on EC2. Mutating methods return failures as outcomes; only `look` may
 * reject.
 */
export class Ec2Roots implements Roots {
  readonly #parts: Ec2Parts;
  readonly #adopted: AdoptedSite;
  readonly #snapshots: Snapshots;

  constructor(
    { site, ...parts }: Omit<Ec2Parts, 'site'> & { readonly site: AdoptedSite },
    { keepSnapshotsMs }: Pick<SnapshotSettings, 'keepSnapshotsMs'>,
  ) {
    this.#adopted = site;
    this.#parts = { ...parts, site: siteOf(site) };
    this.#snapshots = new Snapshots(this.#parts, { keepSnapshotsMs, per: 'attempt' });
  }

  async look({ instances, volumes, snapshots, tasks }: RootsQuery): Promise<ObservedRoots> {
    const { ec2Reads } = this.#parts;
    const [found, kept, taken, begun] = await Promise.all([
      describeByIds('instance-id', instances, (Filters) => describeInstances(ec2Reads, { Filters })),
      describeByIds('volume-id', volumes, (Filters) => describeVolumes(ec2Reads, { Filters })),
      describeByIds('snapshot-id', snapshots, (Filters) => describeSnapshots(ec2Reads, Filters)),
      // List the replacement tasks by instance and not by task id, so that a task that is not visible yet causes no error.
      tasks.length === 0 ? [] : listRootTasks(ec2Reads, instances),
    ]);
    return {
      attached: found.map(({ id, root }) => ({ instance: id, volume: root ?? null })),
      volumes: kept.map(({ id, attachment }) => ({ id, attachment })),
      snapshots: taken,
      tasks: begun.filter(({ id }) => tasks.includes(id)),
    };
  }

  snapshot(effect: EffectOf<'snapshot-root'>, call: Call): Promise<Outcome> {
    const { nodes } = this.#adopted;
    const node = nodes.find(({ instance }) => instance === effect.instance)?.name ?? effect.instance;
    return this.#snapshots.takeRoot(effect, node, call).catch(failureOf);
  }

  async replace({ instance, by }: EffectOf<'replace-root'>, call: Call): Promise<Outcome> {
    const { ec2, site, now } = this.#parts;
    const command = new CreateReplaceRootVolumeTaskCommand({
      InstanceId: instance,
      ClientToken: call.token,
      ...sourceParameter(by),
      DeleteReplacedRootVolume: false,
      TagSpecifications: [{ ResourceType: 'replace-root-volume-task', Tags: toTags(ownerTags(site)) }],
    });
    try {
      const { ReplaceRootVolumeTask: task } = await ec2.send(fenced(command, call, now));
      const id = task?.ReplaceRootVolumeTaskId;
      return id === undefined
        ? { kind: 'unknown', because: 'EC2 started a root volume replacement task, but returned no task ID.' }
        : done({ task: id });
    } catch (error) {
      const outcome = failureOf(error);
      return outcome.kind === 'refused' ? this.#withAdvice(outcome, instance) : outcome;
    }
  }

  /**
   * Adds manual repair steps to EC2's refusal to replace a root volume. A failed replacement may leave an instance without one, and EC2
   * then rejects further attempts. Moult's IAM policy cannot stop instances, so an operator must reattach the old volume.
   */
  async #withAdvice(refused: Extract<Outcome, { kind: 'refused' }>, instance: string): Promise<Outcome> {
    const { ec2Reads } = this.#parts;
    const Filters = [{ Name: 'instance-id', Values: [instance] }];
    const [found] = await describeInstances(ec2Reads, { Filters }).catch(() => []);
    if (found === undefined || found.root !== undefined) return refused;
    const region = `--region ${await ec2Reads.config.region()}`;
    const to = `--instance-id ${instance} --device ${found.rootDevice ?? '/dev/xvda'}`;
    const because = `${instance} has no root volume, and EC2 cannot replace a missing one. Attach the old one, which is kept: aws ec2 stop-instances --instance-ids ${instance} ${region}, aws ec2 attach-volume ${to} --volume-id ID ${region}, aws ec2 start-instances --instance-ids ${instance} ${region}; then resume. EC2 says: ${refused.because}`;
    return { ...refused, because };
  }

  async remove({ volume }: EffectOf<'remove-root'>, call: Call): Promise<Outcome> {
    const { ec2, ec2Reads, now, site } = this.#parts;
    let isMarked = false;
    try {
      const [old] = await describeVolumes(ec2Reads, { Filters: [{ Name: 'volume-id', Values: [volume] }] });
      if (old === undefined) return done();
      if (old.attachment.kind !== 'free')
        return {
          kind: 'refused',
          because: `${volume} is ${old.attachment.kind} to ${old.attachment.instance}.`,
        };
      // Copy the old root volume's tags to the new one now, because the old volume is about to be deleted.
      await inheritTags(this.#parts, old, call);
      // Tag the old volume as Moult's first. The IAM policy cannot list its id in advance, so it allows deleting only volumes with the
      // cluster's tags.
      if (tagOf(old.tags, tagKeys.cluster) === undefined) {
        const mark = { Resources: [volume], Tags: toTags(ownerTags(site)) };
        await ec2.send(fenced(new CreateTagsCommand(mark), call, now));
      }
      isMarked = true;
      await ec2.send(fenced(new DeleteVolumeCommand({ VolumeId: volume }), call, now));
      return done();
    } catch (error) {
      // IAM sees a new tag with some delay, so retry until the step's deadline.
      if (isMarked && error instanceof Error && error.name === 'UnauthorizedOperation')
        return { kind: 'again', because: errorLine(error) };
      return error instanceof Error && error.name === 'InvalidVolume.NotFound' ? done() : failureOf(error);
    }
  }
}

function sourceParameter(by: EffectOf<'replace-root'>['by']): Readonly<Record<string, string>> {
  switch (by.kind) {
    case 'image':
      return { ImageId: by.image };
    case 'snapshot':
      return { SnapshotId: by.snapshot };
    case 'volume':
      return { VolumeId: by.volume };
  }
}

const states = {
  pending: 'pending',
  'in-progress': 'in-progress',
  // A task that is `failing` or `failing-detached` has not finished yet, so it counts as in progress.
  failing: 'in-progress',
  'failing-detached': 'in-progress',
  succeeded: 'succeeded',
  failed: 'failed',
  'failed-detached': 'failed-detached',
} as const;

const taskSchema: z.ZodType<ObservedRootTask> = z
  .object({
    ReplaceRootVolumeTaskId: z.string(),
    InstanceId: z.string(),
    TaskState: z.enum(Object.keys(states) as (keyof typeof states)[]),
  })
  .transform((task) => ({
    id: task.ReplaceRootVolumeTaskId,
    instance: task.InstanceId,
    state: states[task.TaskState],
  }));

/** Lists the root volume replacements that EC2 has recorded for these instances. */
export async function listRootTasks(
  ec2: EC2Client,
  instances: readonly string[],
): Promise<readonly ObservedRootTask[]> {
  const found: ObservedRootTask[] = [];
  const which = { Filters: [{ Name: 'instance-id', Values: [...instances] }] };
  for await (const page of paginateDescribeReplaceRootVolumeTasks({ client: ec2 }, which)) {
    for (const task of page.ReplaceRootVolumeTasks ?? []) found.push(taskSchema.parse(task));
  }
  return found;
}
