import { processClock, runWithDeadline } from '@moult/operator/internal/traffic';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type {
  Answer,
  ApplicationMachine,
  ClientCredentials,
  ClusterConnection,
  KvTarget,
  Workload,
  WorkloadConnection,
} from '@moult/service';
import { storedValue } from '../workload/script-writer.js';
import type { ApplicationClient, DrillClients, ReplicaCopies } from './ports.js';

/** The deadline (ms) of one request of a check. A healthy member answers in milliseconds, so this allows for a busy host. */
const requestMs = 5_000;

/** The concurrent reads on one replica. */
const readers = 8;

/** The way from the application's machine to a cluster. */
export interface ApplicationRoute {
  readonly machine: ApplicationMachine;
  readonly serviceAddresses: ReadonlyMap<string, string>;
  readonly dial: NonNullable<WorkloadConnection['application']>['dial'];
  /** Connects to the members as the operator, for the duration of `work`. */
  readonly asOperator: <Value>(work: (connection: ClusterConnection) => Promise<Value>) => Promise<Value>;
}

/** Creates the clients of a service with a key-value workload. */
export function createKeyValueClients(workload: Workload, route: ApplicationRoute): DrillClients {
  return {
    prefix: 'rehearsal/',
    omissions: [],
    connect: async (files) => {
      const connection = connectAsApplication(route, files);
      await workload.setUp?.(connection);
      if (workload.startAgent === undefined) return useInTurn(openTargets(workload, connection));
      return useInTurn([await workload.startAgent(route.machine, files)]);
    },
    tryLogin: (files, key) =>
      tryLogin(workload, connectAsApplication(route, files), key).catch((error: unknown) => [
        {
          kind: 'unknown',
          because: errorMessage(error),
        },
      ]),
    readCopies: (files, keys) => readCopies(workload, route, files, keys),
  };
}

/** Safety rule: an application has neither the operator's tunnels nor the operator's secrets. */
function connectAsApplication(
  { serviceAddresses, dial }: ApplicationRoute,
  credentials: ClientCredentials,
): WorkloadConnection {
  const refuse = (): Promise<never> => Promise.reject(new Error('an application has only its own files'));
  return {
    nodes: [...serviceAddresses.keys()],
    serviceAddresses,
    forward: refuse,
    secrets: refuse,
    now: Date.now,
    application: { credentials, dial },
  };
}

function openTargets({ target }: Workload, connection: WorkloadConnection): readonly KvTarget[] {
  return connection.nodes.map((node) => target(node, connection));
}

type Endpoint = Pick<KvTarget, 'close' | 'delete' | 'put'>;

/** A client that stays with one endpoint, and moves on to the next after a request that has not succeeded. */
function useInTurn(endpoints: readonly Endpoint[]): ApplicationClient {
  let turn = 0;
  const send = async (request: (endpoint: Endpoint) => Promise<Answer<null>>): Promise<Answer<null>> => {
    const endpoint = endpoints[turn];
    if (endpoint === undefined) throw new Error('the cluster has no endpoint');
    const own = turn;
    // The turn moves on first, because the request may never end.
    turn = (own + 1) % endpoints.length;
    const answer = await request(endpoint);
    if (answer.kind === 'ok') turn = own;
    return answer;
  };
  return {
    put: (key, signal) => send((endpoint) => endpoint.put(key, storedValue, signal)),
    delete: (key, signal) => send((endpoint) => endpoint.delete(key, signal)),
    [Symbol.asyncDispose]: () => closeAll(endpoints),
  };
}

async function closeAll(endpoints: readonly Endpoint[]): Promise<void> {
  await Promise.all(endpoints.map(async (endpoint) => endpoint.close?.()));
}

async function tryLogin(
  workload: Workload,
  connection: WorkloadConnection,
  key: string,
): Promise<readonly Answer<null>[]> {
  await workload.setUp?.(connection);
  const targets = openTargets(workload, connection);
  const answers = await Promise.all(
    targets.map((target) =>
      runWithDeadline(processClock, requestMs, (signal) => target.put(key, storedValue, signal)),
    ),
  );
  await closeAll(targets);
  return answers;
}

async function readCopies(
  workload: Workload,
  route: ApplicationRoute,
  files: ClientCredentials,
  keys: readonly string[],
): Promise<ReplicaCopies> {
  const connection = connectAsApplication(route, files);
  const { replicas } = workload;
  if (replicas !== undefined)
    return route.asOperator(async (operator) => {
      const both = { ...connection, ...operator };
      const copies = both.nodes.map(
        async (node) => [node, new Set((await replicas.copyOf(node, both)).keys())] as const,
      );
      return { factor: replicas.factor, keysByReplica: new Map(await Promise.all(copies)) };
    });
  const targets = openTargets(workload, connection);
  try {
    const copies = targets.map(async (target) => [target.member, await readOwnCopy(target, keys)] as const);
    return { factor: targets.length, keysByReplica: new Map(await Promise.all(copies)) };
  } finally {
    await closeAll(targets);
  }
}

async function readOwnCopy(target: KvTarget, keys: readonly string[]): Promise<ReadonlySet<string>> {
  const held = new Set<string>();
  const unread = keys.values();
  const read = async (): Promise<void> => {
    for (const key of unread) {
      const answer = await runWithDeadline(processClock, requestMs, (signal) =>
        target.get(key, 'own', signal),
      );
      if (answer.kind !== 'ok') throw new Error(`${target.member} could not be read: ${answer.because}`);
      if (answer.result.value === storedValue) held.add(key);
    }
  };
  await Promise.all(Array.from({ length: readers }, read));
  return held;
}
