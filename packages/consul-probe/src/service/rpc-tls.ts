import { consulAccess } from '../access/consul-access.js';
import type { RpcTls } from '../access/rpc-tls.js';
import { CommandFailed, type RotationContext, type Rotation } from '@moult/service';
import { connectToConsul } from '../access/consul-api.js';
import { openOperatorSecrets, renewServerCertificates } from './server-certificates.js';

type Stage = 'rpc-accept' | 'rpc-use' | 'rpc-require';

/** The servers' RPC TLS mode at each stage of enabling TLS on a running cluster. */
const told: Readonly<Record<Stage, RpcTls>> = {
  'rpc-accept': 'accept',
  'rpc-use': 'use',
  'rpc-require': 'require',
};

const says: Readonly<Record<RpcTls, string>> = {
  accept: 'servers connect to each other without TLS',
  use: 'servers connect to each other with TLS, and still accept agents without it',
  require: 'servers refuse connections without TLS',
};

const forward: Readonly<Record<string, Stage | null>> = {
  none: 'rpc-use',
  'rpc-accept': 'rpc-use',
  'rpc-use': 'rpc-require',
};
const back: Readonly<Record<string, Stage | null>> = { 'rpc-require': 'rpc-use', 'rpc-use': 'rpc-accept' };

const { rpcTls: secretName } = consulAccess.secretNames.servers;

/**
 * Enables TLS for RPC without locking out a server or agent. A server with a certificate accepts both kinds of connection; then all servers use TLS for
 * outgoing calls; then they require it. Every server is replaced at each stage.
 */
export const rpcTls: Rotation = {
  plan: async (secrets) =>
    (await consulAccess.readRpcTls(secrets)) === 'require'
      ? null
      : [
          'Consul will use TLS for RPC. Every server is replaced twice, one at a time:',
          `  1. ${says.use}`,
          `  2. ${says.require}`,
        ],
  next: (stage, direction) => (direction === 'forward' ? forward : back)[stage ?? 'none'] ?? null,
  check: async (secrets, { from, to }, place) => {
    if (to === null) return;
    await requireAppliedMode(from === null ? 'accept' : told[stageNamed(from)], place);
    // Check the agents' certificates only when TLS becomes stricter. A rollback admits agents without a certificate again.
    if (to !== 'rpc-accept' && from !== 'rpc-require') await requireAgentCertificates(secrets, place);
  },
  write: async (secrets, { from, to }, place) => {
    if (to === null) return 'unchanged';
    // Reissue the server certificates in the first stage, because older ones lack the server name that agents verify. Every server loads
    // the new ones before that check is turned on.
    if (from === null) await renewServerCertificates(secrets, place);
    await secrets.replace(secretName, told[stageNamed(to)]);
    return 'changed';
  },
  says: (stage) => says[told[stageNamed(stage)]],
};

function stageNamed(name: string): Stage {
  if (name === 'rpc-accept' || name === 'rpc-use' || name === 'rpc-require') return name;
  throw new Error(
    `"${name}" is not a known stage of enabling TLS for RPC: a newer version of Moult started it`,
  );
}

/** Rejects unless every server has applied the current RPC TLS mode. One that has not could not talk to the others after the next stage. */
async function requireAppliedMode(wanted: RpcTls, { reach }: RotationContext): Promise<void> {
  const asked = reach.nodes.map(async (node) => {
    const does = consulAccess.rpcTlsOf(await (await connectToConsul(reach, node)).agentSelf());
    return does === wanted ? [] : [{ node, does }];
  });
  const unfit = (await Promise.all(asked)).flat();
  if (unfit.length === 0) return;
  const silent = unfit.filter(({ does }) => does === 'not-told').map(({ node }) => node);
  if (silent.length > 0)
    throw CommandFailed.of(
      'rpc-tls-unknown',
      4,
      `Consul on ${silent.join(', ')} does not report its TLS settings for RPC, so the other servers may refuse it. That version of Consul needs a newer version of Moult.`,
    );
  const others = unfit.map(({ node }) => node);
  throw CommandFailed.of(
    'image-lacks-rpc-tls',
    4,
    `The image of ${others.join(', ')} does not support TLS for RPC: rebuild the image, then run this command again.`,
  );
}

async function requireAgentCertificates(
  secrets: Parameters<Rotation['write']>[0],
  place: RotationContext,
): Promise<void> {
  const [first = ''] = place.reach.nodes;
  const members = await (await connectToConsul(place.reach, first)).agentMembers();
  const applications = await consulAccess.list(await openOperatorSecrets(secrets, place));
  const [one, ...more] = consulAccess.agentsWithoutCertificate(members, applications, place.now);
  if (one === undefined) return;
  throw CommandFailed.of(
    'agent-without-certificate',
    4,
    `Servers would refuse these agents, which have no certificate: ${[one, ...more].join(', ')}. Run access issue for their applications, and restart each agent with the new files; or stop the agents.`,
  );
}
