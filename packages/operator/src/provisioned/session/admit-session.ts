import { listClusterInstances } from '@moult/aws/internal';
import type { OperationCommand, OperationOf, OperationRequest } from '../../state/operation.js';
import { admitCommand, type OperationScope } from '../../state/with-operation.js';
import { memoize } from '../../account/memoize.js';
import {
  clusterId,
  type ClusterSession,
  readCurrentStackState,
  recordsOf,
  secretsOf,
  type CommandSession,
  type AccountSession,
} from './cluster-session.js';
import { isRotatingPasswords } from './next-passwords.js';
import { isResizing } from './resize-state.js';

/** The facts about a command that only its caller knows. */
type CommandFacts = Pick<OperationRequest, 'hasOtherDefinition' | 'nodes'>;

/**
 * Checks a command against the unfinished operations of a provisioned cluster, and returns its session.
 * @throws {CommandFailed} (4) if one of them refuses it.
 */
export async function admitSession(
  given: ClusterSession,
  command: OperationCommand,
  facts: CommandFacts = {},
): Promise<CommandSession> {
  const session = assignCommand(given, command, facts);
  await admitCommand(session.operations);
  return session;
}

/** Returns the session of a command, without reading anything. The command is checked when it takes the lease. */
export function assignCommand<Session extends AccountSession>(
  session: Session,
  command: OperationCommand,
  facts: CommandFacts = {},
): Pick<CommandSession, 'operations'> & Session {
  const { name, previous, service } = session.release;
  const hasOwnPasswordRecord = service.provisioning?.passwords === undefined;
  // It is read once, so that a repair is not refused because of the instances that it has launched itself.
  const checkInstances = memoize(() => hasLostInstance(session));
  const readPasswords = async (): Promise<OperationOf<'passwords'> | null> =>
    (await isRotatingPasswords(service, secretsOf(session)))
      ? { kind: 'passwords', hasLostInstance: await checkInstances() }
      : null;
  const operations: OperationScope = {
    records: recordsOf(session),
    hints: session.hints,
    request: { command, release: name, previous: previous?.name, hasOwnPasswordRecord, ...facts },
    provisioned: { service, readPasswords, readResize: () => readResize(session) },
  };
  return { ...session, operations };
}

async function readResize(session: AccountSession): Promise<Pick<OperationOf<'resize'>, 'sizes'> | null> {
  const state = await readCurrentStackState(session);
  return isResizing(state) ? { sizes: state?.description?.resize ?? null } : null;
}

async function hasLostInstance(session: AccountSession): Promise<boolean> {
  const [state, instances] = await Promise.all([
    readCurrentStackState(session),
    listClusterInstances(session.clients.ec2Reads, clusterId(session)),
  ]);
  const isRunning = (name: string): boolean =>
    instances.some((one) => one.node === name && one.state === 'running');
  return state?.description?.nodes.every(({ name }) => isRunning(name)) !== true;
}
