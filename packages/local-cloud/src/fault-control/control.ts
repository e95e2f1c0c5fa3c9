import { authorized } from '../endpoint/bearer.js';
import { readBody } from '../endpoint/body.js';
import type { Exchange } from '../endpoint/server.js';
import { errorMessage } from '../error-message.js';
import { ApiError } from '../protocol/error.js';
import type { AllFaults } from './all-faults.js';

/** The URL path of the fault control API. It cannot collide with an AWS service path or a bucket name. */
export const controlPath = '/_local-cloud/faults';

/** The body size limit of a control request, in bytes. */
const maxBytes = 64 * 1024;

/**
 * Handles the JSON API for API faults and machine faults. `GET` lists faults, `GET …/events` returns `{ events, forgotten }`, `POST` adds a
 * fault and `DELETE …/<name>` removes one. The bearer token is the root key's secret, which instances and roles do not have.
 */
export async function control(faults: AllFaults, token: string, exchange: Exchange): Promise<void> {
  const { incoming, response } = exchange;
  const answer = (status: number, body: unknown) => {
    response.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
    response.end(`${JSON.stringify(body)}\n`);
  };
  if (!authorized(incoming.headers.authorization, token)) {
    answer(401, { error: 'Authorization: Bearer <secret access key of the cloud> is needed.' });
    return;
  }
  try {
    const { status, body } = await handle(faults, exchange);
    answer(status, body);
  } catch (cause) {
    const theirs = cause instanceof TypeError || cause instanceof ApiError;
    answer(theirs ? 400 : 409, { error: errorMessage(cause) });
  }
}

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

async function handle(faults: AllFaults, { incoming, url }: Exchange): Promise<Answer> {
  const name = url.pathname.slice(controlPath.length).replace(/^\//, '');
  // The path `events` means the event list only for GET, so that a fault named `events` can still be deleted.
  const below = name === '' ? '' : name === 'events' && incoming.method === 'GET' ? 'events' : 'name';
  switch (`${incoming.method ?? ''} ${below}`.trimEnd()) {
    case 'GET':
      return { status: 200, body: faults.list() };
    case 'GET events':
      return { status: 200, body: faults.events() };
    case 'POST':
      return { status: 201, body: await faults.add(json(await readBody(incoming, maxBytes))) };
    case 'DELETE name':
      if (await faults.remove(name)) return { status: 200, body: { removed: name } };
      return { status: 404, body: { error: `There is no fault named ${name}.` } };
    default:
      return {
        status: 405,
        body: { error: `The fault API does not support ${incoming.method ?? ''} ${url.pathname}.` },
      };
  }
}

function json(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString('utf8'));
  } catch {
    throw new TypeError('Fault, as a whole: is not valid JSON');
  }
}
