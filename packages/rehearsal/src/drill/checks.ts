import type { Check } from '@moult/report/internal';
import { spanText } from '@moult/rolling-upgrade/internal';
import type { Answer } from '@moult/service';
import type { ExpectedData, Request } from './expected-data.js';
import type { ReplicaCopies } from './ports.js';

/** The names of the checks after each step. */
export const checkNames = {
  advice: "Moult's advice leads to a healthy cluster",
  application: 'the application works',
  data: 'every replica has every acknowledged write and delete',
  logins: 'every listed login works, and every revoked one fails',
  secrets: 'the rotation replaces secrets',
  authority: 'the old CA no longer verifies the members',
  backup: 'the backup is not older than its command',
  pause: 'the application writes while at most one member is out',
} as const;

/** Compares the replicas with the acknowledged requests. Pure. */
export function judgeData(
  { present, absent }: ExpectedData,
  { factor, keysByReplica }: ReplicaCopies,
): Check {
  const name = checkNames.data;
  const replicas = [...keysByReplica.keys()];
  const listHolders = (key: string): readonly string[] =>
    replicas.filter((replica) => keysByReplica.get(replica)?.has(key));
  const describe = (keys: readonly string[], all: readonly string[], what: string): readonly string[] =>
    keys.slice(0, 1).map((first) => {
      const holders = listHolders(first).join(', ') || 'no replica';
      return `${keys.length} of ${all.length} ${what}; the first, ${first}, is on ${holders}`;
    });
  const lost = present.filter((key) => listHolders(key).length < factor);
  const revived = absent.filter((key) => listHolders(key).length > 0);
  const faults = [
    ...describe(lost, present, 'written keys are missing from a replica'),
    ...describe(revived, absent, 'deleted keys are present'),
  ];
  if (faults.length > 0) return { name, held: 'no', evidence: faults.join('; ') };
  if (present.length === 0) return { name, held: 'undecided', evidence: 'no write was acknowledged' };
  const evidence = `${present.length} written and ${absent.length} deleted keys, read from ${replicas.join(', ')}`;
  return { name, held: 'yes', evidence };
}

/** The state of the drill's application. */
interface ApplicationState {
  readonly requests: readonly Request[];
  readonly kinds: readonly Request['kind'][];
  readonly lastFailure: string | null;
}

/** Checks that at least `count` requests were acknowledged after `since`. Pure. */
export function judgeProgress(
  { requests, lastFailure }: ApplicationState,
  since: number,
  count: number,
): Check {
  const { length } = requests.filter(({ acknowledgedAt = 0 }) => acknowledgedAt > since);
  const evidence = `${length} requests succeeded; last error: ${lastFailure ?? 'none'}`;
  return { name: checkNames.application, held: length < count ? 'no' : 'yes', evidence };
}

/** Checks that a request of each kind that began after `since` was acknowledged. Pure. */
export function judgeApplication(application: ApplicationState, since: number): Check {
  const { requests, kinds, lastFailure } = application;
  const name = checkNames.application;
  const recent = requests.filter(({ start }) => start >= since);
  const failing = kinds.find((kind) =>
    recent.every((request) => request.kind !== kind || request.acknowledgedAt === undefined),
  );
  if (failing === undefined) return { name, held: 'yes', evidence: `a ${kinds.join(' and a ')} succeeded` };
  return { name, held: 'no', evidence: `no ${failing} succeeded; last error: ${lastFailure ?? 'none'}` };
}

/** The result of writing through one member with the files of one login. */
export interface LoginAttempt {
  readonly application: string;
  readonly isRevoked: boolean;
  readonly answer: Answer<null>;
}

/**
 * Compares the listed applications with the logins that work. Safety rule: a revoked login's failure counts only beside a login that
 * works, because an unreachable cluster fails them all. Pure.
 */
export function judgeLogins(listed: readonly string[], attempts: readonly LoginAttempt[]): Check {
  const name = checkNames.logins;
  const listNames = (isRevoked: boolean): readonly string[] => [
    ...new Set(attempts.filter((one) => one.isRevoked === isRevoked).map(({ application }) => application)),
  ];
  const [working, revoked] = [listNames(false), listNames(true)];
  const faults = [
    ...revoked.filter((one) => listed.includes(one)).map((one) => `${one} is revoked, but listed`),
    ...working
      .filter((one) => !listed.includes(one))
      .map((one) => `${one} was not revoked, but is not listed`),
    ...listed
      .filter((one) => !working.includes(one) && !revoked.includes(one))
      .map((one) => `${one} is listed, but was never issued`),
    ...attempts.flatMap(({ application, isRevoked, answer }) => {
      if (answer.kind === 'ok') return isRevoked ? [`${application} is revoked, but can write`] : [];
      return isRevoked ? [] : [`${application} is listed, but cannot write: ${answer.because}`];
    }),
  ];
  if (faults.length > 0) return { name, held: 'no', evidence: [...new Set(faults)].join('; ') };
  if (working.length === 0) return { name, held: 'no', evidence: 'no login is listed' };
  const refusals = new Map(
    attempts.flatMap(({ application, answer }) =>
      answer.kind === 'ok' ? [] : [[application, `; refused: ${application} (${answer.because})`] as const],
    ),
  );
  return { name, held: 'yes', evidence: `working: ${working.join(', ')}${[...refusals.values()].join('')}` };
}

/** Checks that a rotation has changed a stored secret. Pure. */
export function judgeRotation(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): Check {
  const changed = [...after].flatMap(([name, value]) => ((before.get(name) ?? value) === value ? [] : name));
  const evidence = `changed: ${changed.join(', ') || 'no stored secret'}`;
  return { name: checkNames.secrets, held: changed.length > 0 ? 'yes' : 'no', evidence };
}

/** Checks the answers to a client that trusts only the CA from before a rotation. Pure. */
export function judgeOldAuthority(answers: readonly Answer<null>[]): Check {
  const [first] = answers;
  if (first === undefined || first.kind === 'ok' || answers.some(({ kind }) => kind === 'ok'))
    return { name: checkNames.authority, held: 'no', evidence: 'a client with only the old CA can write' };
  return { name: checkNames.authority, held: 'yes', evidence: first.because };
}

/** Safety rule: a restore may lose the writes after the time of its backup, so that time must not precede the command. Pure. */
export function judgeBackupTime(at: string | undefined, began: number): Check {
  const held = at !== undefined && Date.parse(at) >= began ? 'yes' : 'no';
  const evidence = `the command began at ${new Date(began).toISOString()}, and the newest backup is of ${at ?? 'no time'}`;
  return { name: checkNames.backup, held, evidence };
}

/** The longest write pause (ms) while a quorum runs. The slowest known failover, that of PostgreSQL, may take 50 s. */
const maxPauseMs = 60_000;

/** Checks the write pause of a step in which a quorum kept running. Pure. */
export function judgeWritePause(pauseMs: number): Check {
  const evidence = `the longest pause was ${spanText(pauseMs)}`;
  return { name: checkNames.pause, held: pauseMs <= maxPauseMs ? 'yes' : 'no', evidence };
}
