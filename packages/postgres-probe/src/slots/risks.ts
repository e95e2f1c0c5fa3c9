import { type ServiceAlert, spanText, type StateAtRisk } from '@moult/rolling-upgrade/internal';
import type { LogicalSlot, MemberSlots } from '../client/logical-slots.js';
import { type ClusterOrigin, formatPsql, formatReset } from '../health/printed-commands.js';
import { sizeText } from '../health/reason.js';
import { matchesDeclaration, type SlotDeclaration } from './declared.js';

/** One member's logical slots. */
export interface SlotHolder extends MemberSlots {
  readonly node: string;
  readonly isPrimary: boolean;
}

/** Where the operator declares a slot, and how they turn `hot_standby_feedback` on. */
const advice = {
  created: {
    declare: 'logicalSlots, and apply that edit alone',
    feedback: `"${formatReset('hot_standby_feedback')}" there`,
  },
  adopted: { declare: '"slots" with patronictl edit-config', feedback: 'patronictl edit-config' },
} as const;

type Declared = ReadonlyMap<string, SlotDeclaration>;

/** The slots that Patroni would drop at a restart or a switchover. An invalid slot has nothing left to lose. Pure. */
export function findUndeclaredSlots(
  members: readonly SlotHolder[],
  declared: Declared,
  origin: ClusterOrigin = 'created',
): readonly StateAtRisk[] {
  const found = members.flatMap(({ node, slots }) =>
    slots
      .filter((slot) => !slot.isInvalid && !matchesDeclaration(slot, declared.get(slot.name)))
      .map(({ name, database, plugin }) => ({
        name,
        says: `A restart or a switchover drops the logical replication slot ${name} on ${node}, with the changes that its consumer has not read. To keep it, add ${name}: ${JSON.stringify({ database, plugin })} to ${advice[origin].declare}.`,
      })),
  );
  return found.filter(({ name }, at) => found.findIndex((one) => one.name === name) === at);
}

/** The slots that a replacement of nodes or a switchover would lose. Pure. */
export function findSlotsAtRisk(
  members: readonly SlotHolder[],
  declared: Declared,
  origin: ClusterOrigin,
): readonly StateAtRisk[] {
  const mute = members.filter(({ sendsFeedback }) => !sendsFeedback).map(({ node }) => node);
  const unprotected = (mute.length === 0 ? [] : listKeptSlots(members, declared)).map(({ name }) => ({
    name,
    says: `A switchover can lose the logical replication slot ${name}, because hot_standby_feedback is off on ${mute.join(', ')}. Turn it on with ${advice[origin].feedback}.`,
  }));
  return [...findUndeclaredSlots(members, declared, origin), ...unprotected];
}

/** The slots that a major upgrade loses, although they survive other changes. Pure. */
export function findUnconvertedSlots(declared: Declared): readonly StateAtRisk[] {
  return [...declared.keys()].map((name) => ({
    name,
    says: `A major upgrade cannot keep the logical replication slot ${name}. Let its consumer catch up, set it to false in logicalSlots, and apply that edit alone with --accept-loss ${name}.`,
    lostBy: 'conversion',
  }));
}

/** The primary's valid slots that Patroni copies to the standbys. Pure. */
function listKeptSlots(members: readonly SlotHolder[], declared: Declared): readonly LogicalSlot[] {
  const { slots = [] } = members.find(({ isPrimary }) => isPrimary) ?? {};
  return slots.filter((slot) => !slot.isInvalid && matchesDeclaration(slot, declared.get(slot.name)));
}

/** The slots that are lost or in danger. `position` is the primary's WAL position in bytes. Pure. */
export function listSlotAlerts(
  members: readonly SlotHolder[],
  declared: Declared,
  position: number,
  origin: ClusterOrigin,
): readonly ServiceAlert[] {
  const primary = members.find(({ isPrimary }) => isPrimary);
  const kept = listKeptSlots(members, declared);
  return [
    ...(primary?.slots ?? []).flatMap((slot) =>
      slot.isInvalid
        ? warnOfInvalidSlot(slot, primary?.node ?? '', origin)
        : warnOfBacklog(slot, position, primary?.walBytesPerSecond ?? null),
    ),
    ...kept.flatMap((slot) => warnOfMissingCopies(slot, members)),
  ];
}

/** A warning if one of Moult's images is too old to fetch the files of a declared slot. Pure. */
export function warnOfOlderImage(members: readonly SlotHolder[], declared: Declared): readonly string[] {
  const isUnused = listKeptSlots(members, declared).length === 0;
  return isUnused || members.every(({ fetchesFiles }) => fetchesFiles) ? [] : [olderImage];
}

const olderImage =
  'This image cannot fetch the WAL of a logical replication slot, so a rebuilt or added member keeps restarting until the consumers have caught up. Update the image with build --refresh.';

function warnOfInvalidSlot(
  { name, database }: LogicalSlot,
  primary: string,
  origin: ClusterOrigin,
): ServiceAlert {
  const drop = formatPsql(origin, '-d', database, '-c', `SELECT pg_drop_replication_slot('${name}')`);
  const message = `The logical replication slot ${name} is invalid: the primary has removed WAL that its consumer had not read (max_slot_wal_keep_size). The consumer needs a new snapshot. To drop the slot, run on ${primary}: ${drop}`;
  return { kind: 'slot-invalid', severity: 'critical', subject: name, message };
}

/** A slot with less time left (s) would not last a weekend. */
const warningSeconds = 72 * 3_600;

/** A slot with less time left (s) would not last a night. */
const criticalSeconds = 12 * 3_600;

/** A busy primary fills the limit within hours, so the time left counts only once the consumer is a tenth of the limit behind. */
function warnOfBacklog(
  { name, restart, safeBytes }: LogicalSlot,
  position: number,
  bytesPerSecond: number | null,
): readonly ServiceAlert[] {
  if (restart === null || safeBytes === null) return [];
  const [retained, left] = [position - restart, Math.max(0, safeBytes)];
  const secondsLeft = bytesPerSecond === null ? Infinity : Math.round(left / bytesPerSecond);
  const isHalfFull = retained >= left;
  if (!isHalfFull && (retained < (retained + left) / 10 || secondsLeft > warningSeconds)) return [];
  const when =
    bytesPerSecond === null ? '' : `, in about ${spanText(1_000 * secondsLeft)} at the current rate`;
  return [
    {
      kind: 'slot-filling',
      severity: isHalfFull && secondsLeft < criticalSeconds ? 'critical' : 'warning',
      subject: name,
      message: `The logical replication slot ${name} retains ${sizeText(retained)} of WAL, and is invalidated after ${sizeText(left)} more (max_slot_wal_keep_size)${when}. Check its consumer.`,
      ...(bytesPerSecond !== null && { secondsLeft }),
    },
  ];
}

function warnOfMissingCopies({ name }: LogicalSlot, members: readonly SlotHolder[]): readonly ServiceAlert[] {
  const lacking = members.filter(({ slots }) => !slots.some((one) => one.name === name && !one.isInvalid));
  if (lacking.length === 0) return [];
  const nodes = lacking.map(({ node }) => node).join(', ');
  const message = `The logical replication slot ${name} has no valid copy on ${nodes}, so a failover there loses it.`;
  return [{ kind: 'slot-uncopied', severity: 'warning', subject: name, message }];
}
