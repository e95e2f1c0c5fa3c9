import type { Operation, Schedule } from '@moult/history-checker/internal';
import type { KvTarget } from '@moult/service';
import { performOperation, type LastRead } from './perform-operation.js';
import type { TrafficClock } from './clock.js';
import { type GroupName, type Slot, buildSlot, type TrafficSettings } from './slots.js';

/** The dependencies of the traffic generator. */
export interface TrafficParts {
  readonly clock: TrafficClock;
  /** The members' clients. The property is read before every operation, so a getter can follow members that come and go. */
  readonly targets: readonly KvTarget[];
  /** Returns the members that are not being replaced. It is called before every operation. */
  readonly inPlace: () => readonly string[];
}

/** The record of all operations, for the checker and the summary. */
export interface TrafficRecord {
  readonly schedule: Schedule;
  readonly operations: readonly Operation[];
  /** The group of each client, by its name in the operations. Empty for a script, which chooses its members itself. */
  readonly groups: ReadonlyMap<string, GroupName>;
  /** Operations that were due but not sent, because too many were pending. */
  readonly withheld: readonly Withheld[];
  /** Set for a workload of scripts: how often `workload.write` ended, and its last output. */
  readonly scriptStatus?: string;
}

/** An operation that was never sent, with its time (epoch ms), kind and client group. */
export interface Withheld {
  readonly at: number;
  readonly kind: Slot['kind'];
  readonly group: GroupName;
}

interface Track {
  readonly kind: 'read' | 'write';
  readonly everyMs: number;
  next: number;
}

/**
 * Open-loop clients: operations are sent on schedule, however long earlier ones take, so that an outage is measured in full. The settings bound its
 * duration and memory.
 */
export class Traffic {
  readonly #settings: TrafficSettings;
  readonly #parts: TrafficParts;
  readonly #from: number;
  readonly #tracks: readonly Track[];
  readonly #operations: Operation[] = [];
  readonly #groups = new Map<string, GroupName>();
  readonly #found = new Map<string, LastRead>();
  readonly #inFlight = new Set<Promise<void>>();
  readonly #mostInFlight: number;
  readonly #withheld: Withheld[] = [];
  #sent = 0;
  #ended: number | null = null;
  #forget: () => void = () => undefined;

  constructor(settings: TrafficSettings, parts: TrafficParts) {
    if (parts.targets.length === 0) throw new Error('generating traffic requires at least one member');
    this.#settings = settings;
    this.#parts = parts;
    this.#from = parts.clock.now();
    const { writeEveryMs, readEveryMs, deadlineMs } = settings;
    this.#tracks = [
      { kind: 'write', everyMs: writeEveryMs, next: 0 },
      { kind: 'read', everyMs: readEveryMs, next: 0 },
    ];
    // Limits pending operations to twice the number that a full outage causes. More accumulate only after this process has stalled.
    this.#mostInFlight = 2 * Math.ceil(deadlineMs / writeEveryMs + deadlineMs / readEveryMs);
    this.#tick();
  }

  /** Whether the traffic has stopped, for example at one of its limits. */
  get ended(): boolean {
    return this.#ended !== null;
  }

  /** Stops sending, waits for pending operations (at most one deadline), and returns the record. */
  async stop(): Promise<TrafficRecord> {
    this.#end(this.#parts.clock.now());
    await Promise.all(this.#inFlight);
    const { writeEveryMs: everyMs, minimumPerSecond } = this.#settings;
    return {
      schedule: { from: this.#from, to: this.#ended ?? this.#from, everyMs, minimumPerSecond },
      operations: this.#operations,
      groups: this.#groups,
      withheld: this.#withheld,
    };
  }

  #end(at: number): void {
    this.#ended ??= at;
    this.#forget();
  }

  #tick(): void {
    const now = this.#parts.clock.now();
    const last = this.#from + this.#settings.longestMs;
    for (const track of this.#tracks) this.#sendDue(track, Math.min(now, last));
    if (now >= last || this.#sent >= this.#settings.mostOperations) {
      this.#end(Math.min(now, last));
      return;
    }
    const next = Math.min(...this.#tracks.map((track) => this.#due(track)));
    this.#forget = this.#parts.clock.after(Math.max(0, next - now), () => {
      this.#tick();
    });
  }

  #due({ next, everyMs }: Track): number {
    return this.#from + next * everyMs;
  }

  /** Sends all due operations. A late tick catches up, with the original due times. */
  #sendDue(track: Track, now: number): void {
    for (; this.#due(track) <= now && this.#sent < this.#settings.mostOperations; track.next += 1) {
      const slot = buildSlot(this.#settings, track.kind, track.next);
      if (this.#inFlight.size < this.#mostInFlight) this.#launch(slot, this.#due(track));
      else this.#withheld.push({ at: now, kind: slot.kind, group: slot.client.group });
    }
  }

  #launch(slot: Slot, due: number): void {
    this.#sent += 1;
    const under = this.#carryOut(slot, due).finally(() => this.#inFlight.delete(under));
    this.#inFlight.add(under);
  }

  async #carryOut(slot: Slot, due: number): Promise<void> {
    const { clock } = this.#parts;
    const context = { clock, deadlineMs: this.#settings.deadlineMs, found: this.#found };
    const operation = await performOperation(slot, this.#targetFor(slot), due, context);
    this.#operations.push(operation);
    this.#groups.set(operation.client, slot.client.group);
  }

  /** Round-robin among the members of the client's group. */
  #targetFor({ client, turn, number }: Slot): KvTarget {
    const { targets, inPlace } = this.#parts;
    const names = client.group === 'all' ? null : new Set(inPlace());
    const those = targets.filter(({ member }) => names?.has(member) !== false);
    // If every member is being replaced (a cluster of one), that member is queried anyway.
    const among = those.length === 0 ? targets : those;
    const target = among[(turn + number) % among.length];
    if (target === undefined) throw new Error('generating traffic requires at least one member');
    return target;
  }
}
