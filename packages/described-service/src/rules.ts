import { basename } from 'node:path';
import { readVersion } from '@moult/member-probe';
import { compareVersions, goDurationMs, type Version } from '@moult/member-probe/internal';
import type { ServiceRules, ServiceTraits } from '@moult/rolling-upgrade';
import type { Ruling, ServiceCall, DowngradeQuery } from '@moult/rolling-upgrade/internal';
import { type Change, changePoints, type Description } from './format/description.js';
import type { LoadedDescription } from './format/load.js';

const engineNames = { marker: 'sentinel', member: 'member', same: 'digest' } as const;

/** Derives a service's rules from its YAML description: features such as leadership transfer, and the allowed upgrades and rollbacks. Pure. */
export function rulesOf({ name, path, description, digest }: LoadedDescription): ServiceRules {
  const ruling = (key: 'rollbacks' | 'upgrades', from: string, to: string): Ruling => {
    if (from === to) return { kind: 'allowed' };
    const [old, next] = [readVersion(from), readVersion(to)];
    if (old === null || next === null)
      return { kind: 'refused', because: `${old === null ? from : to} is not a version such as 1.2.3` };
    const [first, second] = [seriesOf(old), seriesOf(next)];
    const isForward = compareVersions(next, old) >= 0;
    if (key === 'upgrades' && !isForward) return { kind: 'refused', because: `${to} is older than ${from}` };
    const step = `${first} -> ${second}`;
    const isListed = (description[key] ?? []).some((one) => covers(one, old, next));
    if (isListed || (isForward && first === second)) return { kind: 'allowed' };
    return { kind: 'refused', because: `${basename(path)} does not list "${step}" under ${key}` };
  };
  return {
    traits: { name, descriptionDigest: digest, ...traitsOf(description) },
    sources: listSources(basename(path), description),
    versionPath: (from, to, _, facts) => {
      const listed = ruling('upgrades', from, to);
      return listed.kind === 'refused'
        ? listed
        : (refuseUnprepared(description, { from, to, facts }) ?? listed);
    },
    wayBack: (way) => {
      const listed = ruling('rollbacks', way.from, way.to);
      const levels = description.finalize?.levels;
      if (levels === undefined) return refuseFinalized(way) ?? listed;
      return listed.kind === 'refused' ? listed : compareLevels(Object.keys(levels), way);
    },
  };
}

function traitsOf(description: Description): Omit<ServiceTraits, 'name'> {
  const { leader, handOver, snapshot, electionTimeout, timeout, safeToStop, unproved = [] } = description;
  const { restartTime } = description;
  const calls = listCalls(description);
  const leadership = handOver === undefined ? 'election' : 'transfer';
  return {
    leadership: leader === undefined ? 'none' : leadership,
    ...(electionTimeout !== undefined && { electionTimeoutMs: goDurationMs(electionTimeout) ?? 0 }),
    snapshot: snapshot === undefined ? 'volume' : 'own',
    unproved: [...new Set(unproved)].map((proof) => engineNames[proof]),
    plainVersions: true,
    ...(calls.length > 0 && { calls }),
    ...(safeToStop !== undefined && { checksStop: true }),
    ...(restartTime !== undefined && { restartMs: goDurationMs(restartTime) ?? 0 }),
    ...(timeout !== undefined && { queryMs: queryMsOf(description) }),
  };
}

/** A server that rejects what `create.configure` has written fails in `create.start`, so both are named. */
function listSources(file: string, description: Description): NonNullable<ServiceRules['sources']> {
  const { create } = description;
  const calls = changePoints.flatMap(([key]) =>
    Object.keys(description[key] ?? {}).map((name) => [name, `${file}: ${key}.${name}`] as const),
  );
  const scripts = create?.configure === undefined ? 'create.start' : 'create.configure and create.start';
  return { ...(create && { start: `${file}: ${scripts}` }), calls: Object.fromEntries(calls) };
}

function listCalls(description: Description): readonly ServiceCall[] {
  return changePoints.flatMap(([key, point]) =>
    Object.entries(description[key] ?? {}).map(([name, change]) => ({
      name,
      point,
      timeoutMs: timeoutMsOf(change),
      ...(change.undo !== undefined && { hasUndo: true }),
      ...(change.save !== undefined && { hasSave: true }),
      ...(change.shared === true && { isShared: true }),
    })),
  );
}

/** The deadline of a status call (ms). The default allows for a command, which needs an SSH session and sudo. */
export function queryMsOf({ timeout = '4s' }: Description): number {
  return goDurationMs(timeout) ?? 0;
}

/** How long a call that changes the service is tried (ms). */
export function timeoutMsOf({ timeout = '1m' }: Change): number {
  return goDurationMs(timeout) ?? 0;
}

/**
 * Safety rule: once every member runs a new series, a rollback needs evidence that it is not finalized. A run reports no such fact, because
 * `finalize` is refused meanwhile.
 */
function refuseFinalized({ from, to, spread, facts }: DowngradeQuery): Ruling | undefined {
  const finalized = facts?.['finalized'] ?? 'no';
  const isSameSeries = from.split('.', 2).join() === to.split('.', 2).join();
  if (spread === 'mixed' || isSameSeries || finalized === 'no') return undefined;
  return {
    kind: 'refused',
    because: finalized === 'yes' ? `${from} is finalized` : `it is unknown whether ${from} is finalized`,
  };
}

/** The name of the fact with the oldest release series that supports a feature's level. Pure. */
export function nameLevelFact(feature: string): string {
  return `finalize.levels.${feature}`;
}

/**
 * Safety rule: a rollback does not start a release that lacks a feature level of the cluster. Levels that cannot be read do not block it,
 * because the failure that calls for the rollback may be the cause.
 */
function compareLevels(features: readonly string[], { to, facts = {} }: DowngradeQuery): Ruling {
  const target = to.split('.', 2).join('.');
  const unsupported = features.flatMap((feature) => {
    const needed = facts[nameLevelFact(feature)];
    return needed !== undefined && needed.localeCompare(target, 'en', { numeric: true }) > 0
      ? `the finalized level of ${feature} needs ${needed} or newer`
      : [];
  });
  if (unsupported.length > 0) return { kind: 'refused', because: unsupported.join('; ') };
  // `finalized` is also unknown while the members run different series.
  const isRead = features.some((feature) => nameLevelFact(feature) in facts);
  if (isRead || facts['finalized'] !== 'unknown') return { kind: 'allowed' };
  return {
    kind: 'allowed',
    caution: `The feature levels cannot be read. If one was raised beyond ${target}, the first node will not start.`,
  };
}

/** The name of the fact that says why a check of `safeToUpgrade` fails on the members with this version. Pure. */
export function nameUpgradeFact(check: number, version: string): string {
  return `safeToUpgrade.${String(check)} on ${version}`;
}

/** Safety rule: a member changes its series only if the checks for that step hold. Those of a member that is upgraded already do not count. */
function refuseUnprepared(
  { safeToUpgrade }: Description,
  { from, to, facts = {} }: Record<'from' | 'to', string> & { readonly facts: DowngradeQuery['facts'] },
): Ruling | undefined {
  const [old, next] = [readVersion(from), readVersion(to)];
  if (old === null || next === null || seriesOf(old) === seriesOf(next)) return undefined;
  const reasons = (safeToUpgrade?.checks ?? []).flatMap(({ steps }, check) =>
    steps.some((step) => covers(step, old, next)) ? (facts[nameUpgradeFact(check, from)] ?? []) : [],
  );
  return reasons.length === 0 ? undefined : { kind: 'refused', because: reasons.join('; ') };
}

/** Whether a listed step covers a change. `1.9+` is that series or a later one, and `+2` at most two series ahead in the same major version. */
function covers(step: string, old: Version, next: Version): boolean {
  const [from = '', to = ''] = step.split(/ *-> */);
  const [major = 0, minor = 0] = from.split(/[.+]/).map(Number);
  const compared = to === 'older' ? next : old;
  const distance = compared.major - major || compared.minor - minor;
  if (from.endsWith('+') ? distance < 0 : distance !== 0) return false;
  if (to.startsWith('+')) return next.major === old.major && next.minor - old.minor <= Number(to);
  return ['newer', 'older', `${String(next.major)}.x`, seriesOf(next)].includes(to);
}

function seriesOf({ major, minor }: Version): string {
  return `${String(major)}.${String(minor)}`;
}

/** The notices that every plan and report shows for a service description: which file applies, and its own cautions. Pure. */
export function cautionsOf({ name, path, description, digest }: LoadedDescription): readonly string[] {
  const { cautions = [] } = description;
  return [
    `The health checks of ${name} come from ${basename(path)} (digest ${digest.slice(0, 12)}). Moult does not verify that the members hold the same data.`,
    ...cautions,
    ...(JSON.stringify(description).includes('\uFFFD')
      ? [`${basename(path)} has characters that cannot be read. Save it as UTF-8.`]
      : []),
  ];
}
