import { spanText } from '@moult/rolling-upgrade/internal';
import type { RunReport } from './model/report.js';

/** Formats a duration: `3.2 ms`, `0.85 s`, `42 s`, `3 min 20 s`, `1 h 5 min`. */
export function duration(ms: number): string {
  if (ms === 0) return '0 s';
  if (ms < 100) return `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
  const seconds = ms / 1000;
  if (seconds < 10) return `${seconds.toFixed(seconds < 1 ? 2 : 1)} s`;
  return spanText(Math.round(seconds) * 1000);
}

/** The time since the run began, `1:05.3`. */
export function sinceStart(report: Pick<RunReport, 'window'>, at: number): string {
  const tenths = Math.round(Math.max(0, at - report.window.from) / 100);
  return `${Math.floor(tenths / 600)}:${((tenths % 600) / 10).toFixed(1).padStart(4, '0')}`;
}

/** Formats a share as `99.97 %`, never rounding up to 100. */
export function percent(share: number): string {
  if (share === 1) return '100 %';
  return `${(Math.floor(share * 10_000) / 100).toFixed(2)} %`;
}

/** A count with thousands separators, whatever the locale: `2,957`. */
export function grouped(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/** Formats a count with its noun: `1 node`, `3 nodes`. */
export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** The first twelve characters of a digest. The JSON has all of it. */
export function short(digest: string): string {
  const bare = digest.replace(/^sha256:/, '');
  return bare.length > 12 ? bare.slice(0, 12) : bare;
}

const origins: Readonly<Record<string, string>> = {
  conda: 'a package of conda-forge',
  debian: 'a package of Debian',
  maven: 'artifacts of Maven Central',
  url: 'the URL in the definition',
};

/** Turns a download method from an image's sources tag, such as `url`, into text for the report. Other values are returned unchanged. */
export function describeOrigin(from: string): string {
  return origins[from] ?? from;
}

/** The labels for available and unavailable members, which differ for a leaderless service. */
export function memberWords({ quorum }: Pick<RunReport, 'quorum'>): {
  readonly present: string;
  readonly out: string;
} {
  return quorum?.leaderless === true
    ? { present: 'nodes answering', out: 'not answering' }
    : { present: 'voters', out: 'not a voter' };
}

/** The placeholder for an unknown value in a table. */
export const unknown = 'not known';

/** A node's place in a plan, in words. Not every member of a service without a leader holds data. */
export function describePlace(place: string): string {
  return place === 'replica' ? 'member' : place;
}

/** A run's intent, in words. Stored runs call a resize `scale`, and a repair `heal`. */
export function describeIntent(intent: string): string {
  if (intent === 'heal') return 'repair';
  return intent === 'scale' ? 'resize' : intent;
}

/** `19.6 MB/s` or `1,980 writes/s`. It rounds down, so that a rate below a limit never looks sufficient. */
export function formatRate(perSecond: number, unit: 'bytes' | 'writes'): string {
  return unit === 'bytes'
    ? `${Math.floor(perSecond / 100_000) / 10} MB/s`
    : `${grouped(Math.floor(perSecond))} writes/s`;
}
