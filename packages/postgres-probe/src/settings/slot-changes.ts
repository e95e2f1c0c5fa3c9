import type { StateAtRisk } from '@moult/rolling-upgrade/internal';
import { matchesDeclaration, readDeclaredSlots, type SlotDeclaration } from '../slots/declared.js';
import { findUndeclaredSlots } from '../slots/risks.js';
import type { ClusterValues } from './read-settings.js';
import type { WantedSettings } from './wanted-settings.js';

/** A slot of the definition. */
export interface NamedSlot extends SlotDeclaration {
  readonly name: string;
}

/** How the definition's `logicalSlots` differ from the cluster's. Slots that it does not name are left alone. */
export interface SlotChanges {
  /** Slots that exist, and that Patroni is to keep from now on. */
  readonly kept: readonly NamedSlot[];
  /** Slots that Patroni is to create. */
  readonly created: readonly NamedSlot[];
  /** Slots whose database does not exist yet. Patroni would create them, and restart the standbys, at an unplanned time. */
  readonly postponed: readonly NamedSlot[];
  readonly dropped: readonly string[];
}

/** Compares the definition's slots with those that exist and those that Patroni keeps. Pure. */
export function compareSlots(
  { primary, config }: ClusterValues,
  wanted: WantedSettings['slots'],
): SlotChanges {
  const declared = readDeclaredSlots(config);
  const exists = ({ name }: { readonly name: string }): boolean =>
    primary.slots.some((one) => one.name === name);
  const undeclared = Object.entries(wanted).flatMap(([name, slot]) =>
    slot && !matchesDeclaration(slot, declared.get(name)) ? [{ name, ...slot }] : [],
  );
  const missing = undeclared.filter((slot) => !exists(slot));
  return {
    kept: undeclared.filter(exists),
    created: missing.filter(({ database }) => primary.databases.includes(database)),
    postponed: missing.filter(({ database }) => !primary.databases.includes(database)),
    dropped: Object.keys(wanted).filter(
      (name) => wanted[name] === false && (declared.has(name) || exists({ name })),
    ),
  };
}

/** The slots that the definition drops, unless they are invalid anyway. Pure. */
export function findDroppedSlots(
  { primary }: ClusterValues,
  { dropped }: SlotChanges,
): readonly StateAtRisk[] {
  return primary.slots
    .filter(({ name, isInvalid }) => dropped.includes(name) && !isInvalid)
    .map(({ name }) => ({
      name,
      says: `logicalSlots drops the logical replication slot ${name}, with the changes that its consumer has not read.`,
    }));
}

/** The slots that a restart loses, because neither Patroni nor the definition names them. Pure. */
export function findUnnamedSlots(
  { members, config }: ClusterValues,
  wanted: WantedSettings['slots'],
): readonly StateAtRisk[] {
  return findUndeclaredSlots(members, readDeclaredSlots(config)).filter(
    ({ name }) => !Object.hasOwn(wanted, name),
  );
}
