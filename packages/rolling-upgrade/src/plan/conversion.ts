import type { Observation } from '../model/observation.js';
import type { Release } from '../model/release.js';
import type { Conversion, Intent } from './plan.js';
import type { Ruling, ServiceRules } from './service-rules.js';
import type { NodeState } from './situation.js';

/** The input for deciding whether a member can be upgraded to the planned version. */
interface ConversionQuery {
  readonly intent: Intent;
  readonly release: Release;
  readonly rules: ServiceRules;
  readonly observation: Observation;
  readonly unhealthy: readonly string[];
}

/**
 * Whether a member may be upgraded to the planned version, either directly or through the version that the image runs on unconverted data.
 * Pure.
 */
export function pathFrom(
  version: string,
  { intent, release, rules, observation, unhealthy }: ConversionQuery,
): Ruling {
  const { facts } = observation.service;
  const direct = rules.versionPath(version, release.serviceVersion, unhealthy, facts);
  if (direct.kind === 'allowed' || direct.converts === undefined || release.convertsFrom === undefined)
    return direct;
  if (intent === 'upgrade' && release.conversionBlocker !== undefined)
    return { kind: 'refused', because: release.conversionBlocker };
  return rules.versionPath(version, release.convertsFrom, unhealthy, facts);
}

/** The data conversion that the planned version requires, with a warning for the operator; null if none is needed. Pure. */
export function conversionOf(
  { intent, release, rules, observation }: Omit<ConversionQuery, 'unhealthy'>,
  states: readonly NodeState[],
): (Conversion & { readonly says: string }) | null {
  const { serviceVersion: to, convertsFrom } = release;
  const { facts } = observation.service;
  const running = [...new Set(states.flatMap(({ version }) => version ?? []))].filter((one) => one !== to);
  for (const from of running) {
    const ruling =
      intent === 'rollback'
        ? rules.wayBack({ from, to, spread: 'upgraded', ...(facts === undefined ? {} : { facts }) })
        : rules.versionPath(from, to, [], facts);
    if (ruling.kind === 'allowed' || ruling.converts === undefined) continue;
    if (intent === 'rollback') return { way: 'back', from, says: ruling.converts };
    // Safety rule: a repair converts nothing, because it takes no backup first.
    if (intent === 'upgrade' && convertsFrom !== undefined)
      return { way: 'forth', from: convertsFrom, says: ruling.converts };
  }
  return null;
}
