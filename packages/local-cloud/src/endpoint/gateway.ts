import { answerAutoScaling } from '../auto-scaling/answer.js';
import type { Context } from '../context.js';
import { errorMessage } from '../error-message.js';
import { omit } from '../model/omit.js';
import { answerXml } from '../protocol/answer.js';
import { ApiError, unsupported } from '../protocol/error.js';
import type { SharedAccount } from '../moto/client.js';
import type { Settings } from '../options.js';
import { readCredential, type Credential } from '../protocol/credential.js';
import { flatten, maxRequestBytes, parseQuery } from '../protocol/query.js';
import { readBody } from './body.js';
import type { CallLog, CallRecord, Outcome } from './calls.js';
import { isJsonCall } from './dialect.js';
import { answerEc2, bodyForMoto, parseEc2, type Ec2Request } from './ec2.js';
import { afterEmptyPage, emptyPageFor } from './empty-pages.js';
import { forward } from './forward.js';
import { hideDefaultVpc } from './hide-default-vpc.js';
import type { KeyRing } from './keys.js';
import { type LaggingParameters, motoSsm, type SsmAnswer } from './lagging-parameters.js';
import { findKeyHolder, isGlobal } from './shared-account.js';
import { nameCall, type NamedCall } from './name-call.js';
import { redact } from './redact.js';
import { expiredKey, refuse, unknownKey } from './refuse.js';
import { readResourceTags } from './resource-tags.js';
import { outcomeOf, respond } from './respond.js';
import { limitSession, requireWebIdentity } from './sessions.js';
import type { Exchange, Handler } from './server.js';

/** The components that the gateway routes requests between. */
export interface GatewayParts {
  readonly context: Context;
  readonly motoPort: number;
  /** The location of IAM and STS, if this cloud shares another cloud's account. */
  readonly account: SharedAccount | undefined;
  readonly keys: KeyRing;
  readonly log: CallLog;
  readonly parameters: LaggingParameters;
  readonly settings: Pick<Settings, 'defaultVpc' | 'sessionSeconds'>;
}

/** The details collected while a call is handled, from which its log entry is written. */
interface Handling {
  action: string;
  parameters: Record<string, string>;
  resourceTags?: CallRecord['resourceTags'];
  handled: CallRecord['handled'];
  faults: readonly string[];
  answered: 'yes' | 'lost';
}

/** The body size limit for services other than S3. KMS and SSM have much lower limits of their own. */
const maxDocumentBytes = 8 * 1024 * 1024;

/** Creates the handler for all requests: it checks credentials, runs the action locally or forwards it to moto, and logs the call. */
export function gateway(parts: GatewayParts): Handler {
  return async (exchange) => {
    const started = performance.now();
    const end = parts.log.arrive();
    const time = new Date(parts.context.clock.now()).toISOString();
    const credential = readCredential(exchange.incoming.headers, exchange.url) ?? unsigned(exchange);
    const handling: Handling = {
      action: '',
      parameters: {},
      handled: 'refused',
      faults: [],
      answered: 'yes',
    };
    const service = credential?.service ?? 'unknown';
    const outcome = await handle(parts, exchange, { credential, handling }).catch((cause: unknown) =>
      fail(exchange, { service, answered: handling.answered }, cause),
    );
    const accessKeyId = credential?.accessKeyId ?? '';
    end({
      time,
      requestId: exchange.requestId,
      service,
      action: handling.action,
      caller: { accessKeyId, principal: parts.keys.principal(accessKeyId) },
      parameters: redact(service, handling.parameters),
      ...(handling.resourceTags && { resourceTags: handling.resourceTags }),
      handled: handling.handled,
      outcome,
      durationMs: Math.round(performance.now() - started),
      ...(handling.faults.length === 0 ? {} : { faults: handling.faults }),
    });
  };
}

/** An unsigned form may be STS's AssumeRoleWithWebIdentity, whose token is checked once the body is read. */
function unsigned({ incoming }: Exchange): Credential | undefined {
  const isForm = incoming.headers['content-type']?.startsWith('application/x-www-form-urlencoded') === true;
  return isForm && incoming.method === 'POST' ? anonymous : undefined;
}

const anonymous: Credential = { accessKeyId: '', region: '', service: 'sts' };

interface Arrival {
  readonly credential: Credential | undefined;
  readonly handling: Handling;
}

async function handle(
  parts: GatewayParts,
  exchange: Exchange,
  { credential, handling }: Arrival,
): Promise<Outcome> {
  if (credential === undefined) {
    throw new ApiError('MissingAuthenticationToken', 'Request is missing Authentication Token', 403);
  }
  const json = isJsonCall(exchange.incoming.headers);
  if (credential !== anonymous) await recogniseKey(parts, credential, json);
  if (parts.keys.expired(credential.accessKeyId, parts.context.clock.now())) {
    throw expiredKey(credential.service, json);
  }
  if (credential.service === 'ec2') return handleEc2(parts, exchange, { credential, handling });
  if (credential.service === 'autoscaling')
    return handleAutoScaling(parts, exchange, { credential, handling });
  return handleInMoto(parts, exchange, { credential, handling });
}

async function handleInMoto(
  parts: GatewayParts,
  exchange: Exchange,
  { credential, handling }: Arrival & { readonly credential: Credential },
): Promise<Outcome> {
  const { incoming } = exchange;
  const { call, body } = await readCall(credential.service, exchange);
  Object.assign(handling, call);
  if (credential === anonymous) requireWebIdentity(call, parts.keys, parts.context.clock.now());
  await applyFaults(parts, exchange, { credential, handling });
  handling.handled = 'passed';
  const lagging =
    credential.service === 'ssm' && (await answerSsm(parts, exchange, call.action, String(body)));
  if (lagging) return respond(exchange, handling, { ...lagging, type: 'application/x-amz-json-1.1' });
  const { answered } = handling;
  const port = isGlobal(credential.service) ? (parts.account?.port ?? parts.motoPort) : parts.motoPort;
  const sent =
    body && credential.service === 'sts' ? limitSession(call, body, parts.settings.sessionSeconds) : body;
  const answer = await forward(port, incoming, exchange.response, { body: sent, answered });
  parts.keys.admitFrom(credential.service, call.action, answer.head);
  parts.context.notVisibleYet.note(call.action, answer.head);
  return outcomeOf(answer);
}

/** Names a call. The body of an S3 request is left unread, so that it can be streamed. */
async function readCall(
  service: string,
  { incoming, url }: Exchange,
): Promise<{ call: NamedCall; body: Buffer | undefined }> {
  const body = service === 's3' ? undefined : await readBody(incoming, maxDocumentBytes);
  const { method = 'GET', headers } = incoming;
  return { body, call: nameCall(service, { method, url, headers, body: body?.toString('utf8') ?? '' }) };
}

async function answerSsm(
  { context, parameters, motoPort }: GatewayParts,
  { incoming }: Exchange,
  action: string,
  body: string,
): Promise<SsmAnswer | undefined> {
  if (!context.mode.strict) return undefined;
  return parameters.answer(action, body, motoSsm(motoPort, incoming.headers.authorization ?? ''));
}

/**
 * Accepts a key issued by this cloud or by the cloud that hosts the account's IAM. That cloud is queried on every call, because keys
 * expire.
 */
async function recogniseKey(parts: GatewayParts, credential: Credential, json: boolean): Promise<void> {
  const { accessKeyId, service } = credential;
  const known = parts.keys.principal(accessKeyId) !== undefined;
  if (known && !parts.keys.isOfAccount(accessKeyId)) return;
  const holder = parts.account === undefined ? undefined : await findKeyHolder(parts.account, accessKeyId);
  if (holder === undefined) throw unknownKey(service);
  if (holder.kind === 'expired') throw expiredKey(service, json);
  parts.keys.admitOfAccount(accessKeyId, holder.principal);
}

async function handleEc2(
  parts: GatewayParts,
  exchange: Exchange,
  { credential, handling }: Arrival & { readonly credential: Credential },
): Promise<Outcome> {
  const { incoming, response, url, requestId } = exchange;
  const body = await readBody(incoming, maxRequestBytes);
  const request = parseEc2(body.length === 0 ? url.search.slice(1) : body.toString('utf8'));
  Object.assign(handling, {
    action: request.action,
    parameters: flatten(request.params),
  });
  if (parts.keys.principal(credential.accessKeyId) !== 'root')
    handling.resourceTags = await readResourceTags(parts.context, handling);
  await applyFaults(parts, exchange, { credential, handling });
  throttle(parts.context, handling);
  handling.handled = request.handled;
  checkRegion(parts.context, credential, request);
  if (request.handled === 'refused') throw unsupported(`the action ${request.action}`);
  const { notVisibleYet } = parts.context;
  notVisibleYet.requireVisible(flatten(request.params));
  const empty = getsEmptyPages(parts, credential) ? emptyPageFor(request) : undefined;
  if (empty) return respond(exchange, handling, { body: answerXml(request.action, requestId, empty) });
  const { answered } = handling;
  if (request.handled === 'passed') {
    const sent = bodyForMoto(request, body);
    const passing = { body: parts.settings.defaultVpc ? sent : hideDefaultVpc(request, sent), answered };
    const answer = await forward(parts.motoPort, incoming, response, passing);
    notVisibleYet.note(request.action, answer.head);
    return outcomeOf(answer);
  }
  const xml = await answerEc2(parts.context, afterEmptyPage(request), {
    requestId,
    accessKeyId: credential.accessKeyId,
  });
  notVisibleYet.note(request.action, xml);
  return respond(exchange, handling, { body: xml });
}

/** Instances are exempt, because released images read only the first page, and must keep working. */
function getsEmptyPages({ context, keys }: GatewayParts, { accessKeyId }: Credential): boolean {
  return context.mode.strict && keys.principal(accessKeyId)?.startsWith('role/') !== true;
}

async function handleAutoScaling(
  parts: GatewayParts,
  exchange: Exchange,
  { credential, handling }: Arrival & { readonly credential: Credential },
): Promise<Outcome> {
  const body = await readBody(exchange.incoming, maxRequestBytes);
  const query = parseQuery(body.length === 0 ? exchange.url.search.slice(1) : body.toString('utf8'));
  const { Action: action = '', ...parameters } = flatten(omit(query, 'Version'));
  Object.assign(handling, { action, parameters });
  await applyFaults(parts, exchange, { credential, handling });
  handling.handled = 'ours';
  return respond(exchange, handling, {
    body: await answerAutoScaling(parts.context, query, exchange.requestId),
  });
}

/** Applies injected faults to a call: delays it, fails it, or marks its response as lost. */
async function applyFaults(
  parts: GatewayParts,
  exchange: Exchange,
  { credential, handling }: Arrival & { readonly credential: Credential },
): Promise<void> {
  const { faults, clock, work } = parts.context;
  const { service, accessKeyId } = credential;
  const principal = parts.keys.principal(accessKeyId) ?? '';
  const { delayMs, fate, hit } = faults.judge({ service, action: handling.action, principal });
  handling.faults = hit;
  await clock.delay(delayMs, work.signal);
  if (fate.kind === 'refuse') throw new ApiError(fate.code, fate.message, fate.status);
  if (fate.kind === 'expire') {
    throw expiredKey(service, isJsonCall(exchange.incoming.headers));
  }
  handling.answered = fate.kind === 'lose' ? 'lost' : 'yes';
}

/** Applies request rate limits, which EC2 does before validation: https://docs.aws.amazon.com/ec2/latest/devguide/ec2-api-throttling.html */
function throttle({ faults, clock }: Context, handling: Handling): void {
  const { action, parameters } = handling;
  const fault = faults.throttle({ action, parameters, at: clock.now() });
  if (fault === undefined) return;
  handling.faults = [...handling.faults, fault];
  throw new ApiError('RequestLimitExceeded', 'Request limit exceeded.', 503);
}

/** Refuses requests for another region. A cloud has one region, and a misconfigured client would otherwise see an empty one. */
function checkRegion(context: Context, credential: Credential, request: Ec2Request): void {
  if (credential.region === context.region || request.action === 'DescribeRegions') return;
  throw new ApiError(
    'AuthFailure',
    `Credential should be scoped to a valid region, not '${credential.region}': this cloud is ${context.region}.`,
    401,
  );
}

function fail(
  exchange: Exchange,
  { service, answered }: { readonly service: string; readonly answered: Handling['answered'] },
  cause: unknown,
): Outcome {
  const error = cause instanceof ApiError ? cause : new ApiError('InternalError', errorMessage(cause), 500);
  if (answered === 'lost') exchange.response.destroy();
  else refuse(exchange.incoming, exchange.response, error, { service, requestId: exchange.requestId });
  return { kind: 'error', status: error.status, code: error.code, message: error.message };
}
