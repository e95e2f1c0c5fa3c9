import type { ControlPlane } from '../context.js';
import type { MachineHost } from '../machines/port.js';
import type { BackgroundWork } from '../model/background.js';
import { holdsResources } from '../model/instance.js';
import type { Store } from '../model/store.js';
import { cidrBlock } from '../protocol/params.js';
import { leaf, members } from '../protocol/read-xml.js';
import type { NetworkPartition } from './partitions.js';
import { decideTraffic } from './decide.js';
import { prefixListsOf, readGroups, type Group } from './group.js';

/** Keeps the instances' firewalls in sync with the records of security groups, instances and addresses. */
export interface TrafficKeeper {
  /**
   * Resolves once every instance's firewall matches the current security groups and addresses. A failure is logged as a background failure
   * and also returned, so that a pending API call can report it.
   */
  follow(): Promise<Error | undefined>;
}

/** The dependencies for computing and enforcing traffic policies. */
interface Parts {
  readonly plane: ControlPlane;
  readonly host: MachineHost;
  readonly store: Store;
  readonly work: BackgroundWork;
  readonly cuts: () => readonly NetworkPartition[];
}

const queue = 'traffic';

/** Creates a {@link TrafficKeeper}. Concurrent callers share one queued firewall update, because it reads the latest records when it runs. */
export function keepTraffic(parts: Parts): TrafficKeeper {
  const { work } = parts;
  let waiting: Turn | undefined;
  const begin = (): Turn => {
    const turn: Turn = {};
    work.queue(queue, 'put security groups in force', async () => {
      waiting = undefined;
      await enforcePolicies(parts).catch((cause: unknown) => {
        turn.failure = cause instanceof Error ? cause : new Error(String(cause));
        throw cause;
      });
    });
    return turn;
  };
  return {
    follow: async () => {
      const turn = (waiting ??= begin());
      await work.caughtUp(queue);
      return turn.failure;
    },
  };
}

/** One firewall update of all instances, and its result. */
interface Turn {
  failure?: Error;
}

async function enforcePolicies({ plane, host, store, cuts }: Parts): Promise<void> {
  if (!store.instances.all().some(holdsResources)) return;
  const groups = readGroups(await plane.ec2('DescribeSecurityGroups', {}));
  const prefixLists = await readPrefixLists(plane, groups);
  // Read the instances and partitions after the last await, so that all policies are computed from one consistent state.
  const policies = decideTraffic({ instances: store.instances.all(), groups, prefixLists, cuts: cuts() });
  const failed: Failed[] = [];
  const told = [...policies].map(([instanceId, policy]) =>
    host.machines
      .setTraffic(instanceId, policy)
      .catch((reason: unknown) => failed.push({ instanceId, reason })),
  );
  await Promise.all(told);
  if (failed.length > 0) throw new EnforcementFailed(failed);
}

interface Failed {
  readonly instanceId: string;
  readonly reason: unknown;
}

/** The firewall update failed for some instances and succeeded for the others. */
export class EnforcementFailed extends AggregateError {
  override readonly name = 'EnforcementFailed';
  readonly instanceIds: readonly string[];

  constructor(failed: readonly Failed[]) {
    const message = `the rules of ${failed.length} machines could not be enforced`;
    super(
      failed.map(({ reason }) => reason),
      message,
    );
    this.instanceIds = failed.map(({ instanceId }) => instanceId);
  }
}

async function readPrefixLists(
  plane: ControlPlane,
  groups: ReadonlyMap<string, Group>,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const lists = await Promise.all(
    prefixListsOf(groups.values()).map(async (id): Promise<[string, string[]]> => {
      const answer = await plane.ec2('GetManagedPrefixListEntries', { PrefixListId: id });
      const blocks = members(answer, 'entrySet').map((entry) => leaf(entry, 'cidr'));
      // AWS-managed lists may contain IPv6 blocks, which local instances do not support.
      return [id, blocks.filter((block) => cidrBlock.safeParse(block).success)];
    }),
  );
  return new Map(lists);
}
