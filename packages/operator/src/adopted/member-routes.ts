import { S3Pins } from '@moult/aws';
import { type RootSshPool, runScript, type SshSession } from '@moult/aws/internal';
import { settingsSchema } from '@moult/rolling-upgrade/internal';
import { DeadlineExtension } from '../rollout/observe-until-healthy.js';
import { stableDials } from '../account/stable-dials.js';
import type { Account } from './cluster/account.js';
import { openMachineSessions } from './machine-sessions.js';
import { readMemberAccess } from './cluster/member-access.js';
import type { MemberReach } from './cluster/member-reach.js';
import type { Roster } from './cluster/roster.js';
import type { AdoptableService } from './cluster/services.js';

/** SSH timeout (ms). A running machine accepts a login within a second; after this the member counts as unreachable. */
const sshTimeoutMs = 3_000;

/** The parts of the routes to a cluster's members. */
interface RouteParts {
  readonly adoption: AdoptableService['adoption'];
  readonly pins: S3Pins;
  readonly deadlines: DeadlineExtension;
  readonly now: () => number;
}

/** Opens the SSH sessions to a cluster's instances, and the routes over them to the members that its roster has at any time. */
export async function openMemberRoutes(
  account: Account,
  roster: Roster,
  { adoption, pins, deadlines, now }: RouteParts,
): Promise<{ readonly sshPool: RootSshPool; readonly reach: MemberReach }> {
  const [sshPool, access] = await Promise.all([
    openMachineSessions(account, roster.cluster, pins),
    readMemberAccess(adoption, account),
  ]);
  const reach: MemberReach = {
    get nodes() {
      return roster.cluster.nodes;
    },
    get units() {
      const { nodes, unit } = roster.cluster;
      return new Map(nodes.map((node) => [node.name, node.unit ?? unit]));
    },
    access,
    now,
    memberMs: settingsSchema.safeParse(account.settings).data?.memberMs,
    ...routesOver(sshPool, roster, deadlines),
  };
  return { sshPool, reach };
}

/** Tunnels and scripts over the SSH sessions to a cluster's instances. */
function routesOver(
  sshPool: RootSshPool,
  roster: Roster,
  { extraMs }: DeadlineExtension,
): Pick<MemberReach, 'extraMs' | 'forward' | 'roundTripMs' | 'run'> {
  const stable = stableDials();
  const instanceOf = (node: string): string =>
    roster.cluster.nodes.find((one) => one.name === node)?.instance ?? '';
  const sessionOf = (node: string): Promise<SshSession> =>
    sshPool.open(instanceOf(node), sshTimeoutMs + extraMs());
  return {
    extraMs,
    roundTripMs: () => sshPool.roundTripMs(),
    forward: async (node, { host, port }) => {
      await sessionOf(node);
      // Each connection looks up the SSH session again, which reopens a session that has ended in the meantime.
      return stable({ instance: instanceOf(node), host, port }, async () =>
        (await sessionOf(node)).forward(host, port),
      );
    },
    run: async (node, script) => runScript(await sessionOf(node), script),
  };
}
