import type { LogicalSlot, MemberSlots } from '../client/logical-slots.js';
import { matchesDeclaration } from './declared.js';

/** A member's logical slots, and the files from which they are decoded. */
export interface DecodingFiles extends MemberSlots {
  /** The WAL position that a standby has replayed, in bytes. */
  readonly position: number;
  readonly segmentBytes: number;
  /** The file names in `pg_wal`. */
  readonly wal: readonly string[];
  /** The file names in `pg_logical/snapshots`. */
  readonly snapshots: readonly string[];
}

/** The primary, and the standby that is to succeed it. */
export interface Succession {
  readonly primary: DecodingFiles;
  readonly standby: DecodingFiles;
  /** The oldest transaction whose catalog rows the primary keeps for that standby. Null until the standby has asked for any. */
  readonly protectedXmin: number | null;
}

/**
 * Whether a consumer could continue from a standby's copy of a slot.
 * - `waiting`: Patroni, the standby or the consumer will change that.
 * - `fetching`: the standby is fetching files from the primary.
 * - `behind`: the copy may need rows or a snapshot that are gone. Decoding on the standby usually advances it past them.
 * - `broken`: only a new copy helps.
 */
export type CopyVerdict =
  | { readonly kind: 'usable' }
  | { readonly kind: 'waiting' | 'behind' | 'broken'; readonly because: string }
  | { readonly kind: 'fetching'; readonly because: string; readonly missingFiles: number };

/**
 * Judges the standby's copy of one of the primary's slots. Safety rule: the name proves nothing. Patroni promotes a standby whatever the state
 * of its copy, and then creates a missing slot at the current position. Pure.
 */
export function judgeCopy(slot: LogicalSlot, succession: Succession): CopyVerdict {
  const copy = succession.standby.slots.find(({ name }) => name === slot.name);
  if (copy === undefined || !matchesDeclaration(copy, slot))
    return { kind: 'waiting', because: 'Patroni has not copied it yet' };
  if (copy.isInvalid || copy.restart === null) return { kind: 'broken', because: 'the copy is invalid' };
  return (
    judgeWal(copy.restart, succession) ??
    judgeSnapshot(slot, copy.restart, succession) ??
    judgeCatalog(slot, copy, succession.protectedXmin) ?? { kind: 'usable' }
  );
}

/** A base backup has no WAL from before its start, which the copy of a slot may need. */
function judgeWal(restart: number, { primary, standby }: Succession): CopyVerdict | null {
  const own = listSegments(standby);
  const first = Math.floor(restart / standby.segmentBytes);
  const length = Math.floor(standby.position / standby.segmentBytes) - first;
  const missing = Array.from({ length }, (_, at) => first + at).filter((segment) => !own.has(segment));
  if (missing.length === 0) return null;
  const available = listSegments(primary);
  if (!missing.every((segment) => available.has(segment)))
    return { kind: 'broken', because: 'no member has the WAL that the copy needs' };
  return awaitFiles(standby, missing.length, 'WAL segments');
}

/**
 * Decoding restarts from a snapshot that the member has saved at that position. Without it, decoding silently skips transactions until it has
 * built a new one. The primary has none either for a slot that was never read, and needs none.
 */
function judgeSnapshot(
  slot: LogicalSlot,
  restart: number,
  { primary, standby }: Succession,
): CopyVerdict | null {
  const halves = [Math.floor(restart / 2 ** 32), restart % 2 ** 32];
  const file = `${halves.map((half) => half.toString(16).toUpperCase()).join('-')}.snap`;
  if (standby.snapshots.includes(file)) return null;
  if (primary.snapshots.includes(file)) return awaitFiles(standby, 1, 'catalog snapshot');
  return restart === slot.restart ? null : { kind: 'behind', because: 'the copy has no catalog snapshot' };
}

function awaitFiles({ fetchesFiles }: DecodingFiles, missingFiles: number, what: string): CopyVerdict {
  const lack = `the copy lacks ${String(missingFiles)} ${what}`;
  return fetchesFiles
    ? { kind: 'fetching', because: `${lack}; see journalctl -u postgres-slots`, missingFiles }
    : { kind: 'waiting', because: `${lack}, which this image cannot fetch; let the consumer catch up` };
}

/**
 * The primary has kept the catalog rows that its own slot needs, and from now on keeps those that the standby asks for. The copy must need no
 * older ones: https://github.com/patroni/patroni/pull/2285
 */
function judgeCatalog(
  slot: LogicalSlot,
  copy: LogicalSlot,
  protectedXmin: number | null,
): CopyVerdict | null {
  if (copy.catalogXmin === null || protectedXmin === null || precedes(copy.catalogXmin, protectedXmin))
    return { kind: 'waiting', because: 'the primary has no hot_standby_feedback for the copy yet' };
  return slot.catalogXmin !== null && precedes(copy.catalogXmin, slot.catalogXmin)
    ? { kind: 'behind', because: 'the copy needs older catalog rows than the primary’s slot' }
    : null;
}

/** Transaction ids are 32 bits wide, and wrap around. */
function precedes(one: number, other: number): boolean {
  return ((one - other) | 0) < 0;
}

/** The numbers of a member's WAL segments. A file name has the timeline and both halves of the number, eight hexadecimal digits each. */
function listSegments({ wal, segmentBytes }: DecodingFiles): ReadonlySet<number> {
  const readHalf = (name: string, at: number): number => Number.parseInt(name.slice(at, at + 8), 16);
  return new Set(
    wal
      .filter((name) => /^[\dA-F]{24}$/.test(name))
      .map((name) => readHalf(name, 8) * (2 ** 32 / segmentBytes) + readHalf(name, 16)),
  );
}
