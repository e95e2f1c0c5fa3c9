import { S3Pins } from '@moult/aws';
import { listClusterInstances, type ClusterInstance, type SshSession } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { adoptedPlace } from '../../adopted/cluster/record.js';
import { openMachineSessions } from '../../adopted/machine-sessions.js';
import type { Adopted } from '../../adopted/with-managed.js';
import { SshPools } from '../../provisioned/engine/open-cluster.js';
import { buildConnectionTarget } from '../../provisioned/rollout/open-run.js';
import { clusterId, type MemberSession } from '../../provisioned/session/cluster-session.js';
import type { SshOptions } from '../api.js';
import { requireStack } from '../../provisioned/session/require-stack.js';

/** SSH access to a cluster's machines. It needs neither the lease nor a healthy member. */
export interface NodeAccess {
  readonly nodes: readonly string[];
  /** The service's systemd unit, without `.service`. */
  readonly unit: string;
  /** The units of nodes that run another one. */
  readonly nodeUnits?: ReadonlyMap<string, string | undefined>;
  /** Logs in to the node's current machine, with a verified host key, for the duration of `use`. */
  readonly withLogin: <Value>(node: string, use: (ssh: SshSession) => Promise<Value>) => Promise<Value>;
  /** Sentences that may explain a failed login. */
  readonly advice: readonly string[];
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** The limit (ms) of a login. It exceeds that of the SSH handshake, whose error names the cause. */
const loginMs = 30_000;

/** An open cluster of either kind. */
export type NodeOwner = Adopted | { readonly session: MemberSession };

/** Creates the access to a cluster's machines. Throws {@link CommandFailed} (1) if there is no cluster. */
export async function createNodeAccess(owner: NodeOwner): Promise<NodeAccess> {
  return 'session' in owner ? createProvisionedAccess(owner.session) : createAdoptedAccess(owner);
}

async function createProvisionedAccess(session: MemberSession): Promise<NodeAccess> {
  const { clients, release, hints, say, interrupts } = session;
  const stack = await requireStack(session, 'lastKnown');
  const target = await buildConnectionTarget(session, stack);
  return {
    nodes: stack.nodes.map(({ name }) => name),
    unit: release.service.name,
    withLogin: async (node, use) => {
      const volume = stack.nodes.find(({ name }) => name === node)?.volumeId;
      const instance = chooseInstance(
        await listClusterInstances(clients.ec2Reads, clusterId(session)),
        node,
        volume,
      );
      await using pools = new SshPools();
      return await use(await pools.to(target).open(instance, loginMs));
    },
    advice:
      stack.choices === undefined
        ? []
        : [
            `SSH to the machines is open to ${stack.choices.operatorCidr}.`,
            release.service.backup === undefined
              ? `If that is not your address, this opens it to you: ${hints.other('upgrade').text}`
              : `If that is not your address, a backup opens it to you: ${hints.other('backup', '--keep-ssh').text}`,
          ],
    say,
    signal: interrupts.first,
  };
}

/** Chooses the running instance with the node's volume, or else its newest: during a replacement, a node has two. Throws if it has none. Pure. */
export function chooseInstance(
  all: readonly ClusterInstance[],
  node: string,
  volume: string | undefined,
): string {
  const own = all.filter((one) => one.node === node && one.state === 'running');
  const found =
    own.find(({ data }) => data.some((device) => device.volume === volume)) ??
    own.toSorted((one, other) => other.templateVersion - one.templateVersion)[0];
  if (found === undefined) throw new Error('it has no running instance');
  return found.id;
}

/** Creates the access to an adopted cluster's machines. It needs no credentials of the service. */
function createAdoptedAccess({ account, cluster }: Adopted): NodeAccess {
  const { bucket, prefix } = adoptedPlace(account.stateBucket, cluster.name);
  const pins = new S3Pins(account.clients.s3, { bucket, prefix: `${prefix}pins/` });
  return {
    nodes: cluster.nodes.map(({ name }) => name),
    unit: cluster.unit,
    nodeUnits: new Map(cluster.nodes.map(({ name, unit }) => [name, unit])),
    withLogin: async (node, use) => {
      // Each login has its own pool, because an upgrade replaces the root volume and its host keys.
      await using pool = await openMachineSessions(account, cluster, pins);
      return await use(
        await pool.open(cluster.nodes.find(({ name }) => name === node)?.instance ?? node, loginMs),
      );
    },
    advice: [],
    say: account.say,
    signal: account.interrupts.first,
  };
}

/** Runs a command or the login shell on a node, and returns its exit code. */
export async function runOnNode(
  access: NodeAccess,
  given: string,
  command: string | undefined,
  options: SshOptions,
): Promise<number> {
  const node = findNode(access, given);
  const { signal } = access;
  let { advice } = access;
  try {
    const ended = await access.withLogin(node, async (ssh) => {
      advice = [];
      return ssh.stream?.(command, { ...options, signal });
    });
    if (ended?.kind === 'exited') return ended.code;
    throw new Error(
      ended?.kind === 'signalled' ? `${ended.signal} ended the command` : 'the connection was lost',
    );
  } catch (error) {
    if (signal.aborted) throw CommandFailed.of('interrupted', 130, `Disconnected from ${node}.`);
    if (error instanceof CommandFailed) throw error;
    throw CommandFailed.of('ssh-failed', 1, [
      `${node}: ${errorMessage(error).replace(/\.?$/, '.')}`,
      ...advice,
    ]);
  }
}

/** The node of this name, in any letter case. Throws {@link CommandFailed} (1) if there is none. */
export function findNode({ nodes }: NodeAccess, given: string): string {
  const node = nodes.includes(given)
    ? given
    : nodes.find((name) => name.toLowerCase() === given.toLowerCase());
  if (node !== undefined) return node;
  throw CommandFailed.ofInput(`There is no node ${given}; the nodes are ${nodes.join(', ')}.`);
}
