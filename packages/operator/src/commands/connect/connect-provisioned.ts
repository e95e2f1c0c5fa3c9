import { requireCapability, CommandFailed, type ClusterConnection } from '@moult/service';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { NextStep } from '@moult/service/internal';
import {
  clusterId,
  secretsOf,
  type AccountSession,
  type MemberSession,
} from '../../provisioned/session/cluster-session.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { accessContext } from '../../provisioned/session/cluster-secrets.js';
import { withTunnel, type ConnectRequest } from './with-tunnel.js';
import { dialMember, findLeaderPosition } from '../../account/tunnel/dial-member.js';
import type { OpenProvisioned } from '../command.js';
import { requireStack } from '../../provisioned/session/require-stack.js';

/** How many times `connect` waits for the SSH login, a few seconds each. Through a bastion, the first login takes longer than one attempt. */
const tries = 5;

/**
 * Tunnels local clients to the cluster until the program exits or the command is interrupted. Returns the program's exit code.
 * @throws {CommandFailed} if there is nothing to connect to, or SSH fails on every instance.
 */
export async function runProvisioned(
  { session, variables: environment }: OpenProvisioned<MemberSession>,
  request: ConnectRequest,
): Promise<number> {
  const { release, hints, say, interrupts } = session;
  const { name } = release.service;
  const client = requireCapability(release.service, 'client');
  if (request.show !== undefined && client.page === undefined)
    throw CommandFailed.of('not-supported', 1, `${name} has no web UI.`);
  const id = clusterId(session);
  const description = await requireStack(session, 'lastKnown');
  await using opened = await openObservedCluster(session, description);
  const { reach } = opened;
  await enter(reach, { port: client.port, description, next: hints.other('status') });
  const members = reach.nodes.map((node) => dialMember(() => reach.forward(node, client.port)));
  const reached = {
    name: `${id.environment}/${id.cluster}`,
    client,
    members,
    findLeader: () => findLeaderPosition(opened.observationPorts.driver, reach.nodes),
    secrets: await readClientSecrets(session, description, reach),
    shell: hints.other('connect', '-- "$SHELL"').text,
  };
  return await withTunnel(reached, { ...request, environment, say, stop: interrupts.first });
}

/**
 * Reads the secrets for the user's client. Passwords are included only if authentication is on, because the service would otherwise reject
 * them.
 */
async function readClientSecrets(
  session: AccountSession,
  description: ClusterDescription,
  reach: ClusterConnection,
): Promise<ReadonlyMap<string, string>> {
  const { access } = session.release.service;
  const isAsked =
    (await access?.isAsked(accessContext(secretsOf(session), description, reach, session.now()))) === true;
  return new Map([
    ...(await reach.secrets()),
    ...((isAsked ? await reach.operatorOnly?.() : undefined) ?? []),
  ]);
}

/** Waits until SSH reaches any one instance. That is enough, because the others may be about to be replaced. */
async function enter(
  reach: ClusterConnection,
  at: { readonly port: number; readonly description: ClusterDescription; readonly next: NextStep },
): Promise<void> {
  let reasons: readonly string[] = [];
  for (let tried = 0; tried < tries; tried += 1) {
    try {
      await Promise.any(reach.nodes.map((node) => reach.forward(node, at.port)));
      return;
    } catch (error) {
      const { errors } = error as AggregateError;
      reasons = errors.map((one) => errorMessage(one));
    }
  }
  const block = at.description.choices?.operatorCidr;
  const open = block === undefined ? [] : [`SSH to the machines is open to ${block}.`];
  throw CommandFailed.of(
    'ssh-failed',
    1,
    [...new Set(reasons.map((reason) => reason.replace(/\.?$/, '.'))), ...open],
    at.next,
  );
}
