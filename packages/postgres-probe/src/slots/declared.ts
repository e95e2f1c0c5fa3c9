import { z } from 'zod';
import type { ClusterSettings } from '../client/patroni.js';

/** The database and output plugin of a logical slot. Patroni drops a slot that differs from its declaration in either. */
export interface SlotDeclaration {
  readonly database: string;
  readonly plugin: string;
}

const declaration = z.object({
  type: z.literal('logical').optional(),
  database: z.string().min(1),
  plugin: z.string().min(1),
});

const slotSettings = z.object({
  slots: z.record(z.string(), z.unknown()).catch({}),
  postgresql: z.object({ use_slots: z.unknown().optional() }).catch({}),
});

/**
 * The permanent logical slots in Patroni's dynamic configuration, by name. Patroni copies these to the standbys, and drops all others at a
 * restart or a change of members. Pure. https://patroni.readthedocs.io/en/latest/dynamic_configuration.html
 */
export function readDeclaredSlots(settings: ClusterSettings): ReadonlyMap<string, SlotDeclaration> {
  const { slots, postgresql } = slotSettings.parse(settings);
  if (/^(false|off|no|0)$/i.test(String(postgresql.use_slots))) return new Map();
  return new Map(
    Object.entries(slots).flatMap(([name, value]) => {
      const { data } = declaration.safeParse(value);
      return data === undefined ? [] : [[name, { database: data.database, plugin: data.plugin }] as const];
    }),
  );
}

/** Whether a slot has the database and plugin of a declaration. Pure. */
export function matchesDeclaration(slot: SlotDeclaration, declared: SlotDeclaration | undefined): boolean {
  return slot.database === declared?.database && slot.plugin === declared.plugin;
}
