import { type ClusterSession, machineDescription, readToolVersions } from '@moult/operator/internal';
import { defaultSettings, settingsSchema } from '@moult/rolling-upgrade/internal';
import type { Environment } from '@moult/report/internal';
import type { Bakes } from '@moult/service';
import type { RehearsalCloud } from '../cloud/rehearsal-cloud.js';
import { formatCommand, type RehearsalRequest } from './request.js';

/** A rehearsal's bake times (ms). They are short, because it tests the procedure and not long-term stability. */
export const shortBakes: Bakes = { bakeMs: 3_000, canaryBakeMs: 4_000 };

/** Describes the cloud, settings and tools of a rehearsal for its report. */
export async function describeEnvironment(
  request: RehearsalRequest,
  session: ClusterSession,
  { local }: RehearsalCloud,
): Promise<Environment> {
  const { cloud, region, latency, seed, scenario } = request;
  const copy = request.own?.service.copy;
  return {
    kind: 'rehearsal',
    name: session.config.environment,
    cloud: copy?.cloud.kind ?? cloud,
    region,
    seed,
    scenario,
    profile: `${cloud === 'local' ? `${latency}; ` : ''}${describeBakeTimes(session.config.settings)}`,
    command: formatCommand(request),
    machine: machineDescription(),
    tools: [...(await readToolVersions(session)), ...(local?.software ?? [])],
    ...(request.own === undefined ? {} : { substitutions: request.own.substitutions }),
    // The phase durations start empty, and are filled in when the rehearsal has ended.
    ...(copy === undefined
      ? {}
      : { copy: { environment: copy.backup.environment, backup: copy.backup.id, phases: [] } }),
  };
}

function describeBakeTimes(given: ClusterSession['config']['settings']): string {
  const seconds = (ms: number): string => `${ms / 1000} s`;
  const { bakeMs, canaryBakeMs } = defaultSettings;
  const its = settingsSchema.parse(given ?? {});
  return `bake time ${seconds(its.bakeMs)}, for the canary ${seconds(its.canaryBakeMs)} (by default ${seconds(bakeMs)} and ${seconds(canaryBakeMs)})`;
}
