import { memberDeadlineMs, reasonOf } from '@moult/member-probe';
import type { ServiceSeen } from '@moult/rolling-upgrade';
import type { AdoptionSupport, ClusterConnection, ClusterHealth, ServiceDefinition } from '@moult/service';
import { describedDriver, queryMs } from './driver.js';
import type { Description } from './format/description.js';
import type { LoadedDescription } from './format/load.js';
import { placeholdersIn, secretPrefix, stringsIn } from './format/placeholders.js';
import { NodeFinder, nodeName } from './members/addresses.js';
import { CallRefused } from './members/answer.js';
import { DescribedMember } from './members/member.js';
import { listNeeds } from './members/needs.js';
import { type MemberTrace, type QueryContext, queryMember } from './members/query.js';
import { rulesOf } from './rules.js';

/** Builds a service definition from a YAML service description. `trace` receives every query of a member. */
export function describedService(
  loaded: LoadedDescription,
  trace?: (trace: MemberTrace) => void,
): ServiceDefinition {
  const { name, description } = loaded;
  const contextFor = (connection: ClusterConnection): QueryContext => ({
    description,
    nodes: new NodeFinder(connection),
    trace,
  });
  return {
    contractVersion: 1,
    name,
    rules: () => rulesOf(loaded),
    driver: (input) => describedDriver(loaded, contextFor(input.connection), input),
    observer: (connection) => {
      const driver = describedDriver(loaded, contextFor(connection), {
        connection,
        rules: rulesOf(loaded),
        snapshots: '',
      });
      return { look: async (nodes) => warnOfUnproved(await driver.look(nodes), description, connection) };
    },
    adoption: {
      ...discoveryOf(description),
      health: (connection) => healthOf(contextFor(connection), connection),
    },
  };
}

/** Adds a warning for each list under `needs` that cannot be read, so that a plan shows it before any node is replaced. */
async function warnOfUnproved(
  seen: ServiceSeen,
  description: Description,
  connection: ClusterConnection,
): Promise<ServiceSeen> {
  const leader = seen.members.find(
    ({ node, answer }) => answer.kind === 'answered' && answer.leader === node,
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
  const { port, ...server } = description.server;
  const { companions = [], http, ask } = description;
  return {
    server,
    companions: companions.map((companion) => ({ ...companion, required: true })),
    ports: { usual: [port], others: [] },
    secrets: Object.fromEntries(secretsOf(description).map((variable) => [variable, variable])),
    ...(http?.tls === undefined ? {} : { tls: http.tls }),
    ping: async (connection, node, limits) => {
      const call = Object.values(ask).find(({ run }) => run === undefined);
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

/** The environment variables from which a YAML service description reads its secrets. */
function secretsOf({ http, programs }: Description): readonly string[] {
  const names = stringsIn([http, programs]).flatMap(([, text]) => placeholdersIn(text));
  return [...new Set(names)].flatMap((name) =>
    name.startsWith(secretPrefix) ? [name.slice(secretPrefix.length)] : [],
  );
}

async function healthOf(context: QueryContext, connection: ClusterConnection): Promise<ClusterHealth> {
  const { description } = context;
  const { nodes } = connection;
  const secrets = await connection.secrets();
  const unset = secretsOf(description).filter((variable) => !secrets.has(variable));
  const hint = unset.length === 0 ? '' : `; not set: ${unset.join(', ')}`;
  const states = await Promise.all(
    nodes.map((node) =>
      DescribedMember.open(description, connection, node)
        .then((member) => queryMember(context, member, { deadlineMs: memberDeadlineMs(connection, queryMs) }))
        .catch((error: unknown) => `${node} does not answer: ${reasonOf(error)}${hint}`),
    ),
  );
  const answered = states.filter((state) => typeof state !== 'string');
  const differ = (key: 'leader' | 'same'): boolean => new Set(answered.map((state) => state[key])).size > 1;
  return {
    members: answered.map(({ node, version, leader }) => ({
      name: node,
      version,
      role: leader === node ? 'leader' : 'follower',
    })),
    problems: [
      ...states.filter((state) => typeof state === 'string'),
      ...answered.flatMap(({ node, problems }) =>
        problems.map((problem) => `${node} is not healthy: ${problem}`),
      ),
      ...answered
        .filter(({ voters }) => voters.toSorted().join() !== nodes.toSorted().join())
        .map(
          ({ node, voters }) =>
            `the voters of ${node} are not exactly these nodes: ${voters.join(', ') || 'none'}`,
        ),
      ...(differ('leader') ? ['the members report different leaders'] : []),
      ...(differ('same') ? [`the members report different values of ${description.same ?? ''}`] : []),
    ],
  };
}
