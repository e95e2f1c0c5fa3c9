import {
  type Answer,
  AUTHORITATIVE_ANSWER,
  decode,
  type DecodedPacket,
  encode,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  type RecordType,
} from 'dns-packet';

/** The one question of a DNS query; names are lower case and without the last dot. */
export interface Question {
  readonly name: string;
  readonly type: RecordType;
  /** The name in its original case, which clients may compare with the response. */
  readonly asked: string;
  readonly id: number;
  readonly wantsRecursion: boolean;
}

/** The reply to a query for a private name. */
export type Reply =
  | { readonly kind: 'address'; readonly address: string }
  | { readonly kind: 'name'; readonly name: string }
  /** The name exists, without a record of that type. */
  | { readonly kind: 'nothing' }
  | { readonly kind: 'no-such-name' }
  | { readonly kind: 'failure' };

/** The TTL in seconds. It is short because an address can move at any time. */
const ttl = 1;

/** The opcode bits of the DNS flags, which are zero in a standard query. */
const opcode = 0x7800;

/** Reads a standard query with one question in class IN (RFC 1035, 4.1); undefined for anything else. */
export function readQuestion(message: Buffer): Question | undefined {
  const query = decoded(message);
  if (query === undefined || query.flag_qr || ((query.flags ?? 0) & opcode) !== 0) return undefined;
  const { id = 0, flag_rd: wantsRecursion, questions = [] } = query;
  const [question] = questions;
  if (question?.class !== 'IN' || questions.length > 1) return undefined;
  const { name: asked, type } = question;
  return { name: asked.toLowerCase(), type, asked, id, wantsRecursion };
}

/** Decodes a DNS message; undefined if it is truncated or malformed. */
function decoded(message: Buffer): DecodedPacket | undefined {
  try {
    return decode(message);
  } catch {
    return undefined;
  }
}

/** Response codes (RFC 1035, 4.1.1). */
const codes = { address: 0, name: 0, nothing: 0, 'no-such-name': 3, failure: 2 } as const;

/** Encodes a DNS response, which repeats the question and has at most one answer record. */
export function answerTo({ asked, type, id, wantsRecursion }: Question, reply: Reply): Buffer {
  // Copy the query's RD flag and always set RA.
  const recursion = RECURSION_AVAILABLE | (wantsRecursion ? RECURSION_DESIRED : 0);
  return encode({
    type: 'response',
    id,
    flags: AUTHORITATIVE_ANSWER | recursion | codes[reply.kind],
    questions: [{ name: asked, type }],
    answers: recordsOf(asked, reply),
  });
}

function recordsOf(name: string, reply: Reply): Answer[] {
  switch (reply.kind) {
    case 'address':
      return [{ type: 'A', name, ttl, data: reply.address }];
    case 'name':
      return [{ type: 'PTR', name, ttl, data: reply.name }];
    case 'nothing':
    case 'no-such-name':
    case 'failure':
      return [];
  }
}
