import type { EC2Client } from '@aws-sdk/client-ec2';
import {
  EndpointGone,
  isFatalAwsError,
  retryingRefusedConnections,
  packageCommand,
  poll,
  refusedMs,
} from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import type { BuildSettings } from './settings.js';

/** How long to wait for a starting endpoint (ms). A local cloud may need minutes to build its first base image. */
const startMs = 900_000;

/** Wraps the EC2 client so that it retries refused connections during a short outage and reports the retries. */
export function withOutageRetries(
  { ec2, watch, refusedMs: limitMs = refusedMs }: Pick<BuildSettings, 'ec2' | 'watch' | 'refusedMs'>,
  onGone: (gone: EndpointGone) => void,
): EC2Client {
  return retryingRefusedConnections(ec2, {
    limitMs,
    onGone,
    tell: (endpoint) => {
      const text = `nothing listens at ${endpoint}; trying again for ${String(limitMs / 1000)} s`;
      watch({ kind: 'note', text });
    },
  });
}

/**
 * Sends the build's first request. Retries while the endpoint returns HTTP 503, as a local cloud does during startup; any other response is
 * final.
 */
export async function retryWhileStarting<T>(
  ask: () => Promise<T>,
  { signal, tell }: { readonly signal: AbortSignal | undefined; readonly tell: (news: string) => void },
): Promise<T> {
  return poll(
    async () => {
      try {
        return { kind: 'done', value: await ask() };
      } catch (error) {
        if (!isStarting(error)) throw error;
        return {
          kind: 'not-yet',
          because: 'the endpoint answers 503: it is starting or overloaded',
        };
      }
    },
    {
      what: 'the endpoint to answer',
      everyMs: 1_000,
      deadlineMs: startMs,
      signal,
      tell,
      isFatal: () => true,
    },
  );
}

function isStarting(error: unknown): boolean {
  if (!(error instanceof Error) || !('$metadata' in error) || isFatalAwsError(error)) return false;
  return (error.$metadata as { readonly httpStatusCode?: number } | undefined)?.httpStatusCode === 503;
}

/** Creates the error for an endpoint that stopped listening during a build, with advice on recovery and leftover resources. */
export function endpointGone({ endpoint }: EndpointGone, cause: unknown): BuildRefused {
  return new BuildRefused(
    'launch',
    `Nothing listens at ${endpoint} any more. If it was a local cloud, start a new one and build again; ` +
      `"${packageCommand('local-cloud', process.env)} down --all" removes the resources of a killed one. ` +
      'Otherwise check AWS_ENDPOINT_URL and the network, then build again.',
    { cause },
  );
}
