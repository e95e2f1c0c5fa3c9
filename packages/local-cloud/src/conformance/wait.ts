import { pollUntil } from '../until.js';

/** How long a test waits for an asynchronous EC2 operation (ms). */
const deadlineMs =
  process.env['MOULT_TARGET'] === 'aws' ? 300_000 : process.env['MOULT_TARGET'] === 'moto' ? 3000 : 45_000;

/** Polls until `ask` returns a value. NotFound errors are retried as eventual consistency; other errors are thrown. */
export async function eventually<T>(what: string, ask: () => Promise<T | undefined>): Promise<T> {
  let last: unknown;
  const notYet = (cause: unknown): undefined => {
    if (!isNotYet(cause)) throw cause;
    last = cause;
  };
  const answer = await pollUntil(() => ask().catch(notYet), { everyMs: 100, withinMs: deadlineMs });
  if (answer !== undefined) return answer;
  throw new Error(`${what}: not within ${deadlineMs / 1000} s`, { cause: last });
}

function isNotYet(cause: unknown): boolean {
  return cause instanceof Error && /\.NotFound$/.test(cause.name);
}

/** Returns the name of the error that a call rejects with, or 'no error'. */
export async function catchRefusal(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'no error',
    (cause: unknown) => (cause instanceof Error ? cause.name : String(cause)),
  );
}
