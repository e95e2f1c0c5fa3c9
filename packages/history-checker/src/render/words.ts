import type { Operation, Value } from '../history/operation.js';

/** Longer values are truncated to keep counterexamples readable. */
const maxValueLength = 40;

/** Quotes a value for a message. A truncated value gets a hash of its full text, because values often share a prefix. */
export function quote(value: Value): string {
  if (value === null) return 'nothing';
  if (value.length <= maxValueLength) return JSON.stringify(value);
  return `${JSON.stringify(`${value.slice(0, maxValueLength)}…`)} #${shortHash(value)}`;
}

/** FNV-1a in 32 bits: enough to tell the few values of one counterexample apart. */
function shortHash(text: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, '0');
}

/** Formats milliseconds with up to three decimal places. */
export function ms(time: number): string {
  return `${String(Math.round(time * 1000) / 1000)} ms`;
}

/** Formats an operation's request and response, without client and time: `write "a" → ok`. */
export function asked(operation: Operation): string {
  const answer = answerOf(operation);
  switch (operation.kind) {
    case 'read':
      return `read → ${answer}`;
    case 'write':
      return `write ${quote(operation.value)} → ${answer}`;
    case 'compare-and-set':
      return `compare-and-set ${quote(operation.expected)} to ${quote(operation.value)} → ${answer}`;
  }
}

function answerOf(operation: Operation): string {
  if (operation.outcome !== 'ok') return operation.outcome;
  if (operation.kind === 'read') return quote(operation.returned);
  if (operation.kind === 'write') return 'ok';
  return operation.returned ? 'ok' : 'refused';
}

/** An operation in the middle of a sentence: `c1's write "a" → ok (2 ms to 3 ms)`. */
export function named(operation: Operation): string {
  const until = operation.end === undefined ? 'no answer' : `to ${ms(operation.end)}`;
  return `${operation.client}'s ${asked(operation)} (${ms(operation.start)} ${until})`;
}
