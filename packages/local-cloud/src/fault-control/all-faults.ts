import { isMachineFaultKind, parseMachineFault } from '../faults/machine-fault.js';
import type { MachineFaults, MachineFaultStatus } from '../machine-faults/machine-faults.js';
import type { FaultEvent } from '../faults/fault-log.js';
import type { Faults, FaultStatus } from '../faults/faults.js';
import { parseFault } from '../faults/parse-fault.js';

/** The status of an API fault or a machine fault. Machine faults are active from injection on, so they have no hit counts. */
type AnyFaultStatus = FaultStatus | MachineFaultStatus;

/** A single interface to API faults and machine faults, used by the HTTP control endpoint. */
export interface AllFaults {
  /** Adds a fault. Throws a TypeError that names an invalid field, or an Error if the host cannot apply the fault. */
  add(given: unknown): Promise<AnyFaultStatus>;
  remove(name: string): Promise<boolean>;
  list(): readonly AnyFaultStatus[];
  /** Returns the retained fault events and the number of older ones that were dropped. */
  events(): { readonly events: readonly FaultEvent[]; readonly forgotten: number };
}

/** Combines the two fault managers, dispatching on each fault's kind. */
export function allFaults(
  calls: Pick<Faults, 'add' | 'remove' | 'list' | 'events' | 'forgottenEvents'>,
  machines: Pick<MachineFaults, 'inject' | 'heal' | 'list'>,
): AllFaults {
  return {
    list: () => [...calls.list(), ...machines.list()],
    events: () => ({ events: calls.events(), forgotten: calls.forgottenEvents }),
    async add(given) {
      if (!isOfMachines(given)) return calls.add(parseFault(given));
      return machines.inject(parseMachineFault(given));
    },
    remove: async (name) => calls.remove(name) || (await machines.heal(name)),
  };
}

function isOfMachines(given: unknown): boolean {
  return typeof given === 'object' && given !== null && 'kind' in given && isMachineFaultKind(given.kind);
}
