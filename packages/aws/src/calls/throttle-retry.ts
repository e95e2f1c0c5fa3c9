import { setTimeout as sleep } from 'node:timers/promises';
import type { Clients } from './clients.js';
import { throttled } from './error-codes.js';

interface Sender {
  send(command: object, ...rest: readonly unknown[]): Promise<unknown>;
}

/** The pauses between attempts (ms). EC2 refills its request buckets every second. */
const pauseMs = { first: 500, longest: 5_000 };

/** These attempts take about five minutes, which also outlasts the limit of one snapshot per volume in 15 s. */
const attempts = 80;

/**
 * Wraps clients for work outside the engine, so that a throttled call is repeated for up to five minutes, or until `signal` aborts. S3 keeps
 * only the SDK's retries, because a body may be a stream. Closing the original clients also closes these.
 *
 * Safety rule: only a throttled call is repeated, because AWS has then not acted on it. After a lost response, a second CreateSnapshot would
 * create a second snapshot.
 */
export function withThrottleRetry(clients: Clients, signal: AbortSignal): Clients {
  const wrap = <Client extends object>(client: Client): Client => {
    const plain = client as unknown as Sender;
    const send: Sender['send'] = (...request) => retryWhileThrottled(() => plain.send(...request), signal);
    // The SDK's paginators require an instance of the client class.
    return Object.create(client, { send: { value: send } }) as Client;
  };
  const { ec2, ec2Reads, ssm, iam } = clients;
  return { ...clients, ec2: wrap(ec2), ec2Reads: wrap(ec2Reads), ssm: wrap(ssm), iam: wrap(iam) };
}

async function retryWhileThrottled(send: () => Promise<unknown>, signal: AbortSignal): Promise<unknown> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await send();
    } catch (error) {
      const isThrottled = error instanceof Error && throttled.has(error.name);
      if (!isThrottled || attempt === attempts || signal.aborted) throw error;
    }
    // The jitter keeps parallel calls from returning at the same moment.
    await sleep(Math.min(pauseMs.first * attempt, pauseMs.longest) * (0.5 + Math.random() / 2));
  }
}
