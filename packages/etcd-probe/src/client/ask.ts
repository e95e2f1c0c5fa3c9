import {
  aboutToSend,
  type CallOptions,
  MemberSilent,
  parseAnswer,
  textOf,
  withinDeadline,
} from '@moult/member-probe';
import {
  type MemberRequest,
  maxRefusalBytes,
  type TransportAnswer,
  watchDownload,
} from '@moult/member-probe/internal';
import type { z } from 'zod';
import type { Transport } from '../transport/transport.js';
import type { Login } from './login.js';
import { readRefusal } from './refusal.js';

/** The transport, login and default deadline of a client's requests. */
export interface Caller {
  readonly transport: Transport;
  /** Null if authentication is disabled. */
  readonly login: Login | null;
  readonly deadlineMs: number;
}

/** One HTTP request to a member: a POST with a JSON body, or a GET without one. */
export interface Question extends CallOptions {
  readonly path: string;
  readonly body?: Readonly<Record<string, unknown>>;
  /** HTTP statuses, in addition to 200, that are not errors. */
  readonly accept?: readonly number[];
}

/** A response whose body has been read completely. */
export interface Answered {
  readonly asked: MemberRequest;
  readonly status: number;
  readonly text: string;
}

/** The POST requests that change nothing. */
const readPaths: ReadonlySet<string> = new Set([
  '/v3/maintenance/status',
  '/v3/cluster/member/list',
  '/v3/kv/range',
]);

/** Runs one request within its own deadline, or the client's default. */
export function runWithinDeadline<T>(
  caller: Caller,
  question: Question,
  work: (signal: AbortSignal, asked: MemberRequest, restart: () => void) => Promise<T>,
): Promise<T> {
  const asked: MemberRequest = { member: caller.transport.label, question: question.path };
  const deadlineMs = question.deadlineMs ?? caller.deadlineMs;
  return withinDeadline(asked, { ...question, deadlineMs }, (signal, restart) =>
    work(signal, asked, restart),
  );
}

/** Sends a request and passes the streaming response to `read`, all within the deadline. */
export function withAnswer<T>(
  caller: Caller,
  question: Question,
  read: (answer: TransportAnswer, asked: MemberRequest) => Promise<T>,
): Promise<T> {
  let isSent = false;
  return runWithinDeadline(caller, question, (signal, asked, restart) => {
    const send = async (headers: Readonly<Record<string, string>>): Promise<T> => {
      aboutToSend(question);
      isSent = true;
      const answer = await caller.transport.request({
        method: question.body === undefined ? 'GET' : 'POST',
        path: question.path,
        headers,
        signal,
        isRead: question.body === undefined || readPaths.has(question.path),
        body: question.body === undefined ? null : JSON.stringify(question.body),
      });
      if (answer.status === 200 || (question.accept ?? []).includes(answer.status))
        return read(watchDownload(answer, question, restart), asked);
      const says = await textOf(answer, asked, maxRefusalBytes).catch(() => '');
      // A refusal may lead to a login and a second attempt.
      isSent = false;
      throw readRefusal(asked, says, answer.status);
    };
    return caller.login === null
      ? send({})
      : caller.login.with(caller.transport, signal, (token) =>
          send(token === '' ? {} : { authorization: token }),
        );
  }).catch((error: unknown) => {
    if (isSent || !(error instanceof MemberSilent) || error.why !== 'deadline') throw error;
    throw new MemberSilent({ ...error.asked, question: 'login' }, error.why, error.afterMs, error.cause);
  });
}

/** Sends a request and reads the whole response as text. */
export function ask(caller: Caller, question: Question): Promise<Answered> {
  return withAnswer(caller, question, async (answer, asked) => ({
    asked,
    status: answer.status,
    text: await textOf(answer, asked),
  }));
}

/** Sends a request and parses the response with a schema. */
export async function askFor<T>(caller: Caller, question: Question, schema: z.ZodType<T>): Promise<T> {
  return parseAnswer(await ask(caller, question), schema);
}
