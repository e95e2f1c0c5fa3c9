import { CommandFailed, type Reason } from '@moult/service';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import {
  type Finding,
  findingLines,
  listConcerned,
  returningStrategies,
  selectBlockers,
  strategies,
  type Strategy,
} from './survey/finding.js';
import { isGroupOffered } from './survey/offer-group.js';

const commands: Readonly<Record<Strategy, string>> = {
  restart: 'restart',
  reboot: 'restart --reboot',
  run: 'restart --run',
  upgrade: 'upgrade',
  group: 'upgrade --template-version or --launch-configuration',
};

function listOffered(findings: readonly Finding[]): readonly Strategy[] {
  return isGroupOffered(findings) ? strategies : returningStrategies;
}

/** The strategies that no finding blocks. Pure. */
export function listUsable(findings: readonly Finding[]): readonly Strategy[] {
  return listOffered(findings).filter((one) => selectBlockers(findings, [one]).length === 0);
}

/** Formats the findings, except those that {@link describeStrategies} shows or that concern only a blocked strategy. Pure. */
export function describeFindings(findings: readonly Finding[]): readonly string[] {
  const usable = listUsable(findings);
  if (usable.length === 0) return findingLines(findings);
  return findingLines(
    findings.filter(
      ({ kind, strategies: only = strategies }) =>
        kind !== 'refused' && only.some((one) => usable.includes(one)),
    ),
  );
}

/** Says which strategies the cluster can use, and what each of the others needs. Pure. */
export function describeStrategies(findings: readonly Finding[]): readonly string[] {
  return listOffered(findings).flatMap((strategy) => {
    const blockers = selectBlockers(findings, [strategy]);
    const condition = strategy === 'group' ? ', if plan finds no blocker in the group (experimental)' : '';
    if (blockers.length === 0) return [`✓ ${commands[strategy]} can be used${condition}`];
    return [
      `${commands[strategy]} cannot be used yet:`,
      ...findingLines(blockers).map((line) => `  ${line}`),
    ];
  });
}

/** The fields of the record that keep the blockers of an adoption. Pure. */
export function recordBlockers(findings: readonly Finding[]): Pick<AdoptedCluster, 'blockers' | 'version'> {
  const blockers = findings.flatMap((finding) => {
    if (finding.kind !== 'refused') return [];
    const { reason, node, says, next } = finding;
    // A line of a script may hold a secret, and these blockers are found again before every run.
    const isQuoted = reason === 'user-data-destroys-data' || reason === 'boot-script-destroys-data';
    return {
      reason,
      strategies: listConcerned(finding),
      ...(node && { node }),
      says: isQuoted ? says.replace(/: ".*/, '.') : says,
      ...(next && { next }),
    };
  });
  return blockers.length === 0 ? { version: 1 } : { version: 2, blockers };
}

/** Every upgrade checks these again, so that their remedy needs no new adoption. */
const rechecked: readonly string[] = ['user-data-destroys-data', 'unsafe-setting'] satisfies Reason[];

/**
 * Safety rule: a cluster is neither upgraded nor rolled back if its adoption has found that a new root volume would lose data or files.
 * @throws {CommandFailed} (4) with the recorded blockers.
 */
export function requireUpgradable(
  { hints }: Pick<Account, 'hints'>,
  { name, blockers = [] }: AdoptedCluster,
): void {
  const found = blockers
    .filter(({ strategies: only, reason }) => only.includes('upgrade') && !rechecked.includes(reason))
    .map(
      (blocker) =>
        ({ ...blocker, kind: 'refused', reason: blocker.reason as Reason, strategies: ['upgrade'] }) as const,
    );
  if (found.length === 0) return;
  const lines = [
    `${name} cannot get other root volumes as it was adopted. Fix this, release it, and adopt it again:`,
    ...findingLines(found),
  ];
  throw CommandFailed.of([...new Set(found.map(({ reason }) => reason))], 4, lines, hints.other('release'));
}
