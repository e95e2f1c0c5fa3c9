import { setTimeout as sleep } from 'node:timers/promises';
import { paginateDescribeInstances, type EC2Client } from '@aws-sdk/client-ec2';
import type { LocalCloud } from '@moult/local-cloud';
import type { Check } from '@moult/report/internal';

/** The interval between DescribeInstances calls (ms). It is short enough to catch a stale response, which persists for 1.5 s on average. */
const everyMs = 200;

/** How many Describe calls were made, and how many were stale. */
export interface StaleReads {
  readonly reads: number;
  readonly stale: number;
}

/** Compares DescribeInstances with the cloud's true state until `over` aborts, to prove that reads were stale during the upgrade. */
export async function watchStale(
  cloud: Pick<LocalCloud, 'machines'>,
  ec2: EC2Client,
  over: AbortSignal,
): Promise<StaleReads> {
  let [observationCount, stale] = [0, 0];
  while (!over.aborted) {
    const before = readActualState(cloud);
    const shown = await readReportedState(ec2).catch(() => null);
    // Skip the comparison if the state changed during the call.
    if (shown !== null && before === readActualState(cloud)) {
      observationCount += 1;
      if (shown !== before) stale += 1;
    }
    await sleep(everyMs);
  }
  return { reads: observationCount, stale };
}

function readActualState(cloud: Pick<LocalCloud, 'machines'>): string {
  return linesOf(cloud.machines().map(({ instanceId, state }) => [instanceId, state]));
}

async function readReportedState(client: EC2Client): Promise<string> {
  const seen: (readonly [string, string])[] = [];
  for await (const { Reservations = [] } of paginateDescribeInstances({ client }, {})) {
    for (const { Instances = [] } of Reservations)
      for (const { InstanceId = '', State } of Instances)
        if (State?.Name !== 'terminated') seen.push([InstanceId, State?.Name ?? '']);
  }
  return linesOf(seen);
}

function linesOf(machines: readonly (readonly [id: string, state: string])[]): string {
  return machines
    .map(([id, state]) => `${id} ${state}`)
    .sort()
    .join('\n');
}

/** Checks that stale reads occurred. Otherwise the scenario proves nothing. Pure. */
export function staleCheck({ reads: observationCount, stale }: StaleReads): Check {
  return {
    name: 'stale reads occurred',
    held: stale > 0 ? 'yes' : 'undecided',
    evidence: `${String(stale)} of ${String(observationCount)} DescribeInstances responses were stale`,
  };
}
