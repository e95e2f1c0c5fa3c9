import { aboutToSend, type CallOptions, parseAnswer, textOf, withinDeadline } from '@moult/member-probe';
import {
  type MemberRequest,
  maxRefusalBytes,
  type Transport,
  type TransportAnswer,
  type TransportRequest,
  watchDownload,
} from '@moult/member-probe/internal';
import type { z } from 'zod';
import { ConsulRefused } from './refused.js';

/** The transport, token and default deadline of a client's requests. */
export interface Caller {
  readonly transport: Transport;
  readonly token: string | null;
  readonly deadlineMs: number;
}

/** One HTTP request to an agent. */
export interface Question extends CallOptions {
  readonly method: TransportRequest['method'];
  readonly path: string;
  readonly body?: string | Uint8Array;
  /** Whether sending each piece of the body restarts the deadline. */
  readonly isUpload?: boolean;
  /** HTTP statuses, in addition to 200, that are not errors. */
  readonly accept?: readonly number[];
}

/** A response whose body has been read completely. */
export interface Answered {
  readonly asked: MemberRequest;
  readonly status: number;
  readonly headers: ReadonlyMap<string, string>;
  readonly text: string;
}

/** Sends a request and passes the streaming response to `read`, all within the deadline. */
export function withAnswer<T>(
  caller: Caller,
  question: Question,
  read: (answer: TransportAnswer, asked: MemberRequest) => Promise<T>,
): Promise<T> {
  const { method, path } = question;
  // This description of the request appears in error messages. It never contains the token, which is sent in a header.
  const asked: MemberRequest = { member: caller.transport.label, question: `${method} ${path}` };
  const deadlineMs = question.deadlineMs ?? caller.deadlineMs;
  return withinDeadline(asked, { ...question, deadlineMs }, async (signal, restart) => {
    const headers: Record<string, string> = caller.token === null ? {} : { 'x-consul-token': caller.token };
    aboutToSend(question);
    const answer = await caller.transport.request({
      method,
      path,
      headers,
      body: question.body ?? null,
      signal,
      ...(question.isUpload === true ? { onSent: restart } : {}),
    });
    if (answer.status === 200 || (question.accept ?? []).includes(answer.status))
      return read(watchDownload(answer, question, restart), asked);
    const says = await textOf(answer, asked, maxRefusalBytes).catch(() => '');
    throw new ConsulRefused(asked, answer.status, says);
  });
}

/** Sends a request and reads the whole response as text. */
export function ask(caller: Caller, question: Question): Promise<Answered> {
  return withAnswer(caller, question, async (answer, asked) => ({
    asked,
    status: answer.status,
    headers: answer.headers,
    text: await textOf(answer, asked),
  }));
}

/** Sends a request and parses the response with a schema. */
export async function askFor<T>(caller: Caller, question: Question, schema: z.ZodType<T>): Promise<T> {
  return parseAnswer(await ask(caller, question), schema);
}
