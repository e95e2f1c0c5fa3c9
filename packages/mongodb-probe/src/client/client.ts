import {
  aboutToSend,
  type CallOptions,
  httpTransport,
  MemberRefused,
  parseAnswer,
  textOf,
  withinDeadline,
} from '@moult/member-probe';
import type { ClusterConnection } from '@moult/service';
import { z } from 'zod';

/** A member's own state. None of it may be forwarded from another member. */
export interface MemberStatus {
  readonly name: string;
  readonly version: string;
  readonly term: number;
  readonly leader: string | null;
  readonly voters: readonly string[];
  readonly appliedIndex: number;
}

/** Requests to one member. */
export interface MongodbClient {
  status(limits: CallOptions): Promise<MemberStatus>;
  /** Keys and values from this member's own copy of the data. */
  readPrefix(prefix: string, limits: CallOptions): Promise<Readonly<Record<string, string>>>;
  /** A hash of all data up to a log index. */
  digest(upTo: number, limits: CallOptions): Promise<string>;
  /** Writes the key unless it exists, and returns the log index of the first write. */
  writeOnce(entry: { readonly key: string; readonly value: string }, limits: CallOptions): Promise<number>;
  transferLeadership(to: string, limits: CallOptions): Promise<null>;
}

/** The API port on a member's loopback interface. */
export const apiPort = 7000;

const statusSchema = z.object({
  name: z.string(),
  version: z.string(),
  term: z.int(),
  leader: z.string().nullable(),
  voters: z.array(z.string()),
  appliedIndex: z.int(),
});

/** A client of a node's member, through Moult's tunnel. Replace this placeholder API with that of Mongodb. */
export async function connect(connection: ClusterConnection, node: string): Promise<MongodbClient> {
  const dial = await connection.forward(node, apiPort);
  const transport = httpTransport({ scheme: 'http', host: '127.0.0.1', port: apiPort }, { dial });
  const post = <T>(path: string, input: unknown, schema: z.ZodType<T>, limits: CallOptions): Promise<T> => {
    const asked = { member: node, question: path };
    return withinDeadline(asked, { deadlineMs: 5_000, ...limits }, async (signal) => {
      aboutToSend(limits);
      const body = JSON.stringify(input);
      const answer = await transport.request({ method: 'POST', path, headers: {}, body, signal });
      const text = await textOf(answer, asked);
      if (answer.status !== 200) throw new MemberRefused(asked, text);
      return parseAnswer({ asked, text }, schema);
    });
  };
  return {
    status: (limits) => post('/status', {}, statusSchema, limits),
    readPrefix: (prefix, limits) => post('/read', { prefix }, z.record(z.string(), z.string()), limits),
    digest: (upTo, limits) => post('/digest', { upTo }, z.string(), limits),
    writeOnce: (entry, limits) => post('/write', entry, z.int(), limits),
    transferLeadership: (to, limits) => post('/transfer', { to }, z.null(), limits),
  };
}
