import { setTimeout as sleep } from 'node:timers/promises';
import { poll } from '@moult/aws/internal';
import { phrases } from '@moult/laboratory';
import { expect } from 'vitest';
import { z } from 'zod';
import type { Ended, OwnersCluster } from '../owners-cluster.js';
import type { OwnersTraffic } from '../owners-traffic.js';

/** Prints the progress of a test. */
export const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** A function that runs `moult` with a space-separated argument line, and asserts its exit code. */
export type Moult = (line: string, expected?: number) => Promise<Ended>;

/** Runs `moult` with the operator's secrets in its environment, and expects that no command prints one. */
export function moultWith(owner: OwnersCluster, secrets: Readonly<Record<string, string>>): Moult {
  return async (line, expected = 0) => {
    const ended = await owner.moult(line.split(' '), say, secrets);
    expect(ended.code, ended.said + ended.data).toBe(expected);
    for (const secret of Object.values(secrets)) expect(ended.said + ended.data).not.toContain(secret);
    return ended;
  };
}

/** Repeats a step of a cluster's set-up until its servers have started. */
export function onceUp<Result>(
  what: string,
  attempt: () => Promise<Result>,
  deadlineMs = 120_000,
): Promise<Result> {
  return poll(
    () =>
      attempt().then(
        (value) => ({ kind: 'done', value }) as const,
        (error: unknown) => ({ kind: 'not-yet', because: String(error) }) as const,
      ),
    { what, everyMs: 1_000, deadlineMs },
  );
}

/** An application's HTTP request. Resolves to the JSON answer, or to null for an empty one or a 404. */
export async function request(
  method: string,
  url: string,
  headers: Record<string, string>,
  body?: unknown,
): Promise<unknown> {
  const signal = AbortSignal.timeout(method === 'GET' ? 30_000 : 2_000);
  const answer = await fetch(url, {
    method,
    headers,
    signal,
    body: body === undefined ? null : JSON.stringify(body),
  });
  const text = await answer.text();
  if (answer.status === 404 && method === 'GET') return null;
  if (!answer.ok) throw new Error(`${url}: ${String(answer.status)} ${text}`);
  return text === '' ? null : JSON.parse(text);
}

const statusSchema = z.object({
  members: z.array(
    z.object({ answer: z.object({ healthy: z.boolean().default(false), version: z.string().optional() }) }),
  ),
});

/** The service version of each healthy member of the test cluster, which is named `own`. */
export async function healthyVersions(moult: Moult): Promise<readonly (string | undefined)[]> {
  const { members } = statusSchema.parse(JSON.parse((await moult('cluster status own --json')).data));
  return members.filter(({ answer }) => answer.healthy).map(({ answer }) => answer.version);
}

/** Expects that a run's output has the result of its test writes, and that most of them were accepted. */
export function expectPauseMeasured({ said }: Pick<Ended, 'said'>): void {
  const [, accepted, failed] = new RegExp(`${phrases.writesMeanwhile} (\\d+)\\D+(\\d+)`).exec(said) ?? [];
  expect(Number(accepted), said).toBeGreaterThan(Number(failed));
}

/** Upgrades the cluster `own` under traffic, and expects that no member lacks an acknowledged write. */
export async function upgradeUnderTraffic(
  moult: Moult,
  application: OwnersTraffic,
  { image, version }: { readonly image: string; readonly version: string },
): Promise<Ended> {
  const before = application.writes;
  const ended = await moult(`cluster upgrade own --image ${image} --service-version ${version}`);
  expect(application.writes).toBeGreaterThan(before + 100);
  await application[Symbol.asyncDispose]();
  expect(await healthyVersions(moult)).toEqual([version, version, version]);
  expect(await application.lost()).toEqual([]);
  say(`${String(application.writes)} acknowledged writes, none lost`);
  return ended;
}

/** Kills the servers of one node and then of another. Neither they nor the last member, which has no quorum, may count as healthy. */
export async function expectUnhealthyWithoutQuorum(
  owner: OwnersCluster,
  moult: Moult,
  { units, electionTimeoutMs }: { readonly units: string; readonly electionTimeoutMs: number },
): Promise<void> {
  const [first = '', second = ''] = Object.keys(await owner.nodes());
  await owner.onNodes(`systemctl stop ${units}`, [first]);
  await onceUp('two healthy members', async () => expect(await healthyVersions(moult)).toHaveLength(2));
  await owner.onNodes(`systemctl kill --signal=KILL ${units}`, [second]);
  // Waits for two election timeouts. The engine observes a member for that long, so the member must have noticed the lost quorum by then.
  await sleep(2 * electionTimeoutMs);
  expect(await healthyVersions(moult)).toEqual([]);
}
