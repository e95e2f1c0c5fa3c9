import type { Answer } from '@moult/service';
import { z } from 'zod';
import type { MemberClients } from './member-clients.js';

/** Classifies the errors of a service's client. */
export interface ErrorRules {
  /** Whether an error is the member's own response, which shows that the connection works. */
  readonly isRefusal: (error: unknown) => boolean;
  /** Whether an error proves that the write did not take effect and never will. */
  readonly hadNoEffect: (error: unknown) => boolean;
}

type Call<Client, Result> = (client: Client, options: { readonly signal: AbortSignal }) => Promise<Result>;

/** Sends requests to one member, turns errors into outcomes, and reconnects when needed. */
export class MemberRequests<Client> {
  readonly #members: MemberClients<Client>;
  readonly #rules: ErrorRules;
  #answers = 0;

  constructor(members: MemberClients<Client>, rules: ErrorRules) {
    this.#members = members;
    this.#rules = rules;
  }

  /** Sends a read. It cannot have changed data, so an error gives the outcome `failed`. Only a timeout gives `unknown`. */
  async read<Result>(signal: AbortSignal, call: Call<Client, Result>): Promise<Answer<Result>> {
    const answer = await this.write(signal, call);
    return answer.kind === 'unknown' && !signal.aborted ? { ...answer, kind: 'failed' } : answer;
  }

  /** A write without a response is `unknown`, unless it was never sent or was rejected as invalid. */
  async write<Result>(signal: AbortSignal, call: Call<Client, Result>): Promise<Answer<Result>> {
    const connection = await this.#members.client(signal);
    if (connection.kind === 'none') return { kind: 'failed', because: connection.because };
    const before = this.#answers;
    try {
      const result = await call(connection.client, { signal });
      this.#answers += 1;
      return { kind: 'ok', result };
    } catch (error) {
      const isRefusal = this.#rules.isRefusal(error);
      if (isRefusal) this.#answers += 1;
      // Keep the connection after a timeout if other requests on it got responses meanwhile, because reconnecting would not help.
      const isLate = signal.aborted && this.#answers > before;
      if (!isRefusal && !isLate) this.#members.drop(connection.client);
      return { kind: this.#rules.hadNoEffect(error) ? 'failed' : 'unknown', because: String(error) };
    }
  }
}

/** Resolves to the result of an acknowledged operation, and rejects with the reason for any other outcome. */
export async function requireResult<Result>(operation: Promise<Answer<Result>>): Promise<Result> {
  const answer = await operation;
  if (answer.kind !== 'ok') throw new Error(answer.because);
  return answer.result;
}

// SSH_OPEN_CONNECT_FAILED, RFC 4254 section 5.1: the target port refused the connection.
const refusedChannel = z.object({ reason: z.literal(2) });
const refusedConnection = z.object({ code: z.literal('ECONNREFUSED') });
// Node.js's codes for an HTTP/2 session that accepts no more requests: https://nodejs.org/api/errors.html
const closedSession = z.object({
  code: z.enum(['ERR_HTTP2_INVALID_SESSION', 'ERR_HTTP2_GOAWAY_SESSION']),
});

/** Whether a connection failed before anything could be sent on it. */
export function neverSent(cause: unknown): boolean {
  return [refusedChannel, refusedConnection, closedSession].some(
    (refused) => refused.safeParse(cause).success,
  );
}
