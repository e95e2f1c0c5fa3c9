import type { AccessRequest } from '../commands/access/access-request.js';
import { accessCommand } from '../commands/access/index.js';
import type { RenewalMode } from '../commands/api.js';
import type { Command } from '../commands/command.js';
import { destroyCommand } from '../commands/destroy/index.js';
import { admitAndRun } from '../commands/execute.js';
import { renewalModes, renewCertificatesCommand } from '../commands/renew-certificates/index.js';
import { repairCommand } from '../commands/repair/index.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';
import type { ClusterSession, CommandSession } from '../provisioned/session/cluster-session.js';
import type { AccessResult } from '../commands/access/run.js';
import type { DefinedCluster } from '../locate/defined-cluster.js';
import { prepareSession } from '../commands/open-cluster.js';
import { assignCommand } from '../provisioned/session/admit-session.js';
import type { Adopted } from '../adopted/with-managed.js';

const yes: Confirm = () => Promise.resolve(true);

/** Admits and runs a command in a session or on an adopted cluster, as `execute` does once it has opened the cluster. */
export async function runCommand<Request, Result>(
  command: Command<Request, Result>,
  target: Adopted | ClusterSession,
  request: NoInfer<Request>,
  confirm: Confirm = yes,
): Promise<Result> {
  const implementation = await command.load();
  implementation.checkRequest?.(request);
  return admitAndRun(
    { ...command, ...implementation },
    { ...('release' in target ? { session: target } : target), confirm, definition: null, variables: {} },
    request,
  );
}

/** Runs `access`. */
export function manageAccess(
  session: ClusterSession,
  request: AccessRequest,
  confirm: Confirm,
): Promise<AccessResult> {
  if (request.does === 'end-earlier')
    return runCommand(accessCommand, session, { what: ['end', request.name], earlier: true }, confirm);
  if (request.does !== 'issue')
    return runCommand(
      accessCommand,
      session,
      { what: [request.does, ...('name' in request ? [request.name] : [])] },
      confirm,
    );
  const {
    wanted: { name, prefix, ...wanted },
    folder: out,
    delivery,
  } = request;
  return runCommand(
    accessCommand,
    session,
    { ...wanted, what: ['issue', name], prefix: prefix ?? undefined, out, delivery },
    confirm,
  );
}

/** Runs `destroy`. */
export function destroy(
  session: ClusterSession,
  request: { readonly deleteData: boolean; readonly confirm: Confirm },
): Promise<void> {
  return runCommand(destroyCommand, session, request, request.confirm);
}

/** Runs `renew-certificates`. */
export function renewCertificates(
  session: ClusterSession,
  mode: RenewalMode,
  removeAgents?: readonly string[],
): Promise<void> {
  const flags = Object.fromEntries(renewalModes.map(([flag, its]) => [flag, its === mode]));
  return runCommand(renewCertificatesCommand, session, { ...flags, removeAgents });
}

/** Runs `repair`. */
export async function repairDefined(cluster: DefinedCluster, opened: ClusterSession): Promise<void> {
  return runCommand(repairCommand, await prepareSession(cluster, opened, 'recorded'), {});
}

/** The session of a step that a test runs by itself, which no unfinished operation refuses. */
export function admitStep(session: ClusterSession): CommandSession {
  return assignCommand(session, 'read');
}
