import {
  requireCapability,
  CommandFailed,
  type AccessGrant,
  type AccessIssued,
  type AccessRefused,
  type AccessStep,
  type AccessWanted,
  type ApplicationAccess,
} from '@moult/service';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Confirm } from '../../rollout/confirm-write-loss.js';
import {
  isLost,
  readLostGrant,
  recordEnd,
  recordLoginEvent,
} from '../../provisioned/logins/login-journal.js';
import { createDecline } from '../../messages/outcome.js';
import {
  type ClusterSession,
  clusterId,
  secretsOf,
  type CommandSession,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import { cautionLine } from '../../messages/plan-lines.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { accessContext, openAllowedOperatorSecrets } from '../../provisioned/session/cluster-secrets.js';
import { type AccessRequest, accessRequest } from './access-request.js';
import { endEarlierLogins } from './end-earlier-logins.js';
import { findFreeFolder, issueIntoNewFolder } from './credentials-folder.js';
import { isPortOpen } from '../../provisioned/rollout/outputs.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import type { CommandRequest } from './index.js';
import type { OpenProvisioned } from '../command.js';
import { copyRevocations } from '../../backup/stored-copies.js';
import { readRunningStack } from '../../backup/cluster-state.js';

/** New credentials, as the contents of their files. */
type IssuedCredentials = AccessIssued['grant'] & Pick<AccessIssued, 'addresses' | 'files'>;

/** The result of `access`: the credentials of `issue` unless they were written to files, or the grants of `list`. */
export type AccessResult = IssuedCredentials | readonly AccessIssued['grant'][] | undefined;

/** The session, the service's operations for application credentials, and the context that they take. */
interface At {
  readonly session: CommandSession;
  readonly given: ApplicationAccess;
  readonly place: ReturnType<typeof accessContext>;
}

/** Parses the verb and its options. */
export function checkRequest(request: CommandRequest): AccessRequest {
  return accessRequest(request.what, request);
}

/** Issues, lists and revokes application access, or enables authentication. */
export async function runProvisioned(
  { session, confirm }: Pick<OpenProvisioned<CommandSession>, 'confirm' | 'session'>,
  parsed: CommandRequest,
): Promise<AccessResult> {
  const request = checkRequest(parsed);
  const given = requireCapability(session.release.service, 'access');
  if (request.does === 'list') return given.list(secretsOf(session).operators);
  if (request.does === 'issue') refuseUnsupported(session.release.service.name, given, request.wanted);
  const stack = await readRunningStack(session, 'create');
  await using opened = await openObservedCluster(session, stack);
  const at = { session, given, place: accessContext(secretsOf(session), stack, opened.reach, session.now()) };
  if (request.does === 'issue') return await issue(at, request, confirm);
  if (request.does === 'end') await end(at, request.name, confirm);
  else if (request.does === 'end-earlier') await endEarlierLogins(session, given, at.place, request.name);
  else await enable(at, confirm);
  if (request.does !== 'enable') await copyRevocations(session);
  return undefined;
}

function refuseUnsupported(service: string, given: ApplicationAccess, wanted: AccessWanted): void {
  if (wanted.policy !== undefined && given.takesPolicy !== true)
    throw CommandFailed.of('not-supported', 1, `--policy: ${service} takes no policy. Use --prefix.`);
  // Safety rule: a service that does not know the option would issue a login that can write.
  if (wanted.monitoring === true && given.takesMonitoring !== true)
    throw CommandFailed.of(
      'not-supported',
      1,
      `--monitoring: ${service} has no login for its metrics. Open their port with monitoring.ports.`,
    );
}

async function issue(
  { session, given, place }: At,
  { wanted, folder, delivery }: Extract<AccessRequest, { readonly does: 'issue' }>,
  confirm: Confirm,
): Promise<IssuedCredentials | undefined> {
  const { environment, cluster } = clusterId(session);
  const isAsked = await given.isAsked(place);
  const open = `${cluster} of ${environment} does not require authentication: ${wanted.name} may read and write everything.`;
  if (!isAsked && !(await confirm(`${open} Issue it?`))) throw createDecline();
  // The prompt may have been open for long. Issuing takes no lease, so that applications get credentials during a run.
  if (!isAsked) await admitSession(session, 'grant-access');
  const give = async (): Promise<AccessIssued> => {
    const application = wanted.name;
    const recordRevocation = async (logins: readonly string[]): Promise<void> => {
      await recordLoginEvent(session, { kind: 'revoked', application, logins });
      if (logins.length > 0) await copyRevocations(session);
    };
    const lostGrant = await readLostGrant(session, application);
    const issued = await given.issue(
      { ...place, recordRevocation },
      { ...wanted, ...(lostGrant !== undefined && { lostGrant }) },
    );
    if (issued.kind === 'refused') throw accessFailure(session, issued);
    for (const login of [issued.agentLogin, issued.login].filter((one) => one !== undefined))
      await recordLoginEvent(session, { kind: 'issued', application, login });
    const { name, may, ends } = issued.grant;
    session.say(isAsked ? `${name} may ${may}` : open);
    for (const caution of issued.cautions ?? []) session.say(cautionLine(caution));
    const anew = session.hints.other('access', `issue ${name}`);
    if (ends !== null)
      session.say(`the credentials expire on ${ends.slice(0, 10)}; reissue them before then: ${anew.text}`);
    else if (issued.isShared !== true)
      session.say(
        `the credentials do not expire; to revoke them: ${session.hints.other('access', `end ${name}`).text}`,
      );
    saySteps(session, issued.steps);
    return issued;
  };
  if (delivery === 'folder') {
    await issueIntoNewFolder(
      folder ?? findFreeFolder(`${environment}-${cluster}-${wanted.name}`),
      give,
      session.say,
    );
    sayClosed(session, place.description);
    return undefined;
  }
  const { grant, addresses, files } = await give();
  sayClosed(session, place.description);
  return { ...grant, may: isAsked ? grant.may : 'read and write everything', addresses, files };
}

/** Warns if the credentials cannot be used yet because the client port is closed. */
function sayClosed({ release, say, hints }: AccountSession, description: ClusterDescription): void {
  const port = release.service.client?.served?.port;
  if (port === undefined || isPortOpen(description, port)) return;
  const open =
    release.source === 'definition'
      ? `change clients in moult.config.ts, then run ${hints.other('apply').text}`
      : hints.other('create', '--clients group').text;
  say(`No application can connect yet, because port ${String(port)} is closed. Open it: ${open}`);
}

async function end({ session, given, place }: At, name: string, confirm: Confirm): Promise<void> {
  const requireConfirmation = async (question: string): Promise<void> => {
    if (!(await confirm(question))) throw createDecline();
  };
  const recordRevocation = (logins: readonly string[]): Promise<void> => recordEnd(session, name, logins);
  const ended = await given.end({ ...place, recordRevocation, requireConfirmation }, name);
  if (ended.kind === 'refused') {
    if (!(await isLost(session, name))) throw accessFailure(session, ended);
    await recordRevocation([]);
    session.say(`the data has no login of ${name}, and those in backups stay revoked after a restore`);
    return;
  }
  session.say(ended.says ?? `the access of ${name} is revoked`);
  if (ended.but !== undefined) session.say(ended.but);
  saySteps(session, ended.steps);
}

/** Prints the steps that the operator still has to take, each with its command. */
function saySteps({ say, hints }: AccountSession, steps: readonly AccessStep[] = []): void {
  for (const { says, next } of steps)
    say(next === undefined ? says : `${says}: ${hints.other(next.command, next.args).text}`);
}

async function enable({ session, given, place }: At, confirm: Confirm): Promise<void> {
  const { environment, cluster } = clusterId(session);
  if (!(await given.isAsked(place))) {
    const grants = await given.list(place.operators);
    for (const { name, may } of grants) session.say(`with authentication, ${name} may only ${may}`);
    const question = `Every client of ${cluster} in ${environment} will have to authenticate. Continue?`;
    if (!(await confirm(question))) throw createDecline();
  }
  const answer = await withClusterLease(session, () => given.enable(place, 'now'));
  if (answer.kind === 'refused') throw accessFailure(session, answer);
  session.say(`${cluster} of ${environment} now requires authentication`);
  saySteps(session, answer.steps);
}

/** Lists the issued access. It is empty if the service issues none, or the caller may not read the operator-only secrets. */
export async function readGrants(session: AccountSession): Promise<readonly AccessGrant[]> {
  const given = session.release.service.access;
  if (given === undefined) return [];
  const operators = await openAllowedOperatorSecrets(secretsOf(session));
  return operators === undefined ? [] : given.list(operators);
}

/** The error for a refused access request. */
export function accessFailure(
  { hints }: Pick<ClusterSession, 'hints'>,
  { because, next }: AccessRefused,
): CommandFailed {
  return CommandFailed.of(
    'access-refused',
    4,
    because,
    next === undefined ? undefined : hints.other(next.command, next.args),
  );
}
