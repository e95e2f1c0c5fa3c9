import { reasonOf } from '@moult/member-probe/internal';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { AdoptionSupport, ClusterConnection, ClusterHealth, ServiceDefinition } from '@moult/service';
import { buildCreationCapabilities } from './create/capabilities.js';
import { describedDriver } from './driver.js';
import { buildFinalization } from './finalization.js';
import { type Description, isPlain } from './format/description.js';
import type { LoadedDescription } from './format/load.js';
import { listUsedSecrets } from './format/placeholders.js';
import { NodeFinder, nodeName } from './members/addresses.js';
import { CallRefused } from './members/answer.js';
import { DescribedMember } from './members/member.js';
import { listOnlyCopies } from './members/only-copies.js';
import { listNeeds } from './members/needs.js';
import { buildOverrideSources } from './members/overrides.js';
import { buildDataProtections } from './members/protections.js';
import { type MemberTrace, type QueryContext, queryMembers, statusOnly } from './members/query.js';
import { probeOf } from './probe.js';
import { buildReplacement } from './replacement.js';
import { queryMsOf, rulesOf } from './rules.js';
import { buildScriptedWorkload } from './workload/scripted-workload.js';

/** Builds a service definition from a YAML service description. `trace` receives every query of a member. */
export function describedService(
  loaded: LoadedDescription,
  trace?: (trace: MemberTrace) => void,
): ServiceDefinition {
  const { name, description } = loaded;
  const contextFor = (connection: ClusterConnection): QueryContext => ({
    description,
    connection,
    nodes: new NodeFinder(connection),
    trace,
    checksRemoval: trace !== undefined,
  });
  return {
    contractVersion: 1,
    name,
    ...(description.roleNames !== undefined && { roleNames: description.roleNames }),
    rules: () => rulesOf(loaded),
    driver: (input) => describedDriver(loaded, contextFor(input.connection), input),
    observer: (connection) => {
      const driver = describedDriver(loaded, contextFor(connection), {
        connection,
        rules: rulesOf(loaded),
        snapshots: '',
      });
      return {
        look: async (nodes, _, isMajorityDown) =>
          warnOfUnproved(await driver.look(nodes, undefined, isMajorityDown), description, connection),
      };
    },
    ...(description.finalize !== undefined && {
      finalization: buildFinalization(description.finalize, contextFor),
    }),
    ...(description.overrides !== undefined && { overrides: buildOverrideSources(description) }),
    ...probeOf(description, queryMsOf(description)),
    ...buildCreationCapabilities(
      loaded,
      (context, layout) => listOnlyCopies(description, context, layout),
      buildDataProtections(description),
    ),
    ...buildScriptedWorkload(description),
    adoption: {
      ...discoveryOf(description),
      ...(description.removePeer && { replacement: buildReplacement(description.removePeer, contextFor) }),
      health: (connection) => observeHealth(contextFor(connection), connection),
    },
  };
}

/** Adds a warning for each list under `needs` that cannot be read, so that a plan shows it before any node is replaced. */
async function warnOfUnproved(
  seen: ObservedService,
  description: Description,
  connection: ClusterConnection,
): Promise<ObservedService> {
  const leader = seen.members.find(
    ({ node, answer }) =>
      answer.kind === 'answered' && (description.leader === undefined || answer.leader === node),
  );
  if (leader === undefined) return seen;
  const warnings = await DescribedMember.open(description, connection, leader.node)
    .then(async (member) =>
      (await listNeeds(description, member)).unproved.map((one) => `Not checked: ${one}.`),
    )
    .catch((error: unknown) => [`An upgrade would halt at its first node: ${reasonOf(error)}.`]);
  return { ...seen, cautions: [...(seen.cautions ?? []), ...warnings] };
}

function discoveryOf(description: Description): Omit<AdoptionSupport, 'health'> {
  const { port, otherPorts = [], ...server } = description.server;
  const { companions = [], http, ask, keyValue } = description;
  return {
    server,
    ...(keyValue !== undefined && {
      workload: async () =>
        (await import('./workload/key-value-workload.js')).buildKeyValueWorkload(description, keyValue),
    }),
    companions: companions.map((companion) => ({ ...companion, required: true })),
    ports: {
      usual: [port, ...otherPorts],
      others: [],
      ...('otherPorts' in description.server && { onlyUsual: true }),
    },
    secrets: Object.fromEntries(listUsedSecrets(description).map((variable) => [variable, variable])),
    ...(http?.tls === undefined ? {} : { tls: http.tls }),
    ping: async (connection, node, limits) => {
      const call = Object.values(ask).find((one) => one.run === undefined && isPlain(one));
      if (call === undefined) return;
      const member = await DescribedMember.open(description, connection, node);
      await member.send(call, limits).catch((error: unknown) => {
        // Any HTTP status proves that the API is reachable, except 400, which is how a TLS server responds to plain HTTP.
        if (!(error instanceof CallRefused) || error.status === 400) throw error;
      });
    },
    memberName: ({ adopted }, node) => Promise.resolve(nodeName(adopted?.addresses?.get(node) ?? node)),
  };
}

async function observeHealth(context: QueryContext, connection: ClusterConnection): Promise<ClusterHealth> {
  const { description } = context;
  const { nodes } = connection;
  const secrets = await connection.secrets();
  const unset = listUsedSecrets(description).filter((variable) => !secrets.has(variable));
  const hint = unset.length === 0 ? '' : `; not set: ${unset.join(', ')}`;
  const states = await queryMembers(context, nodes, statusOnly);
  const answered = states.filter((state) => state.kind === 'answered');
  const differ = (key: 'leader' | 'same'): boolean => new Set(answered.map((state) => state[key])).size > 1;
  return {
    members: answered.map(({ node, version, leader, role, isLeaderless }) => ({
      name: node,
      version,
      role: leader === node ? 'leader' : (role?.name ?? (isLeaderless ? 'member' : 'follower')),
    })),
    problems: [
      ...states.flatMap((state) =>
        state.kind === 'silent' ? `${state.node} does not answer: ${state.because}${hint}` : [],
      ),
      ...answered.flatMap(({ node, problems }) =>
        problems.map(({ message }) => `${node} is not healthy: ${message}`),
      ),
      ...answered
        .filter(
          ({ voters, isLeaderless }) =>
            (isLeaderless ? [...new Set(voters)] : voters).toSorted().join() !== nodes.toSorted().join(),
        )
        .map(
          ({ node, voters, isLeaderless }) =>
            `the ${isLeaderless ? `members that ${node} sees` : `voters of ${node}`} are not exactly these nodes: ${voters.join(', ') || 'none'}`,
        ),
      ...(differ('leader') ? ['the members report different leaders'] : []),
      ...(differ('same') ? [`the members report different values of ${description.same ?? ''}`] : []),
    ],
  };
}
