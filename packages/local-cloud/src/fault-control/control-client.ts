import { z } from 'zod';
import { describeNoClouds, listRunningClouds, type RunningCloud } from '../running-clouds.js';
import { controlPath } from './control.js';

/** Selects the running cloud with this id, or the only running cloud. The error lists the available ids. */
export async function chooseCloud(
  cloudId: string | undefined,
  options: { readonly registryDir?: string } = {},
): Promise<RunningCloud> {
  const clouds = await listRunningClouds(options);
  const ids = clouds.map((cloud) => cloud.cloudId).join(', ');
  const [only, ...others] = cloudId === undefined ? clouds : clouds.filter((one) => one.cloudId === cloudId);
  if (only !== undefined && others.length === 0) return only;
  if (clouds.length === 0) throw new Error(describeNoClouds());
  throw new Error(
    cloudId === undefined
      ? `Several clouds are running; select one with --cloud: ${ids}.`
      : `Cloud ${cloudId} is not running. Running clouds: ${ids}.`,
  );
}

/**
 * The timeout of a control request (ms). Injecting a machine fault blocks until it is active: a partition waits for up to two firewall
 * updates of 10 s each if the iptables lock is held, and a pause or a full volume waits for the engine.
 */
const timeoutMs = 60_000;

/** Sends a request to a cloud's fault control endpoint, and throws its error message on failure. */
export async function askControl(
  cloud: RunningCloud,
  method: 'GET' | 'POST' | 'DELETE',
  { path = '', body }: { readonly path?: string; readonly body?: unknown } = {},
): Promise<unknown> {
  const response = await fetch(`${cloud.endpoint}${controlPath}${path}`, {
    method,
    headers: { authorization: `Bearer ${cloud.credentials.secretAccessKey}` },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(timeoutMs),
  });
  const answer: unknown = await response.json();
  if (response.ok) return answer;
  const refused = z.object({ error: z.string() }).safeParse(answer);
  throw new Error(refused.success ? refused.data.error : `The cloud answered ${response.status}.`);
}
