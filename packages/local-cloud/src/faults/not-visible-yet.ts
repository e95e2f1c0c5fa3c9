import type { Clock } from '../model/clock.js';
import type { Faults } from './faults.js';
import { madeIn, names, unknownResource, type Made } from './resource-kinds.js';

/** Tracks newly created resources that a `not-visible-yet` fault hides from other calls. */
export class NotVisibleYet {
  #hidden: readonly { readonly made: Made; readonly until: number }[] = [];
  readonly #faults: Pick<Faults, 'strike'>;
  readonly #clock: Pick<Clock, 'now'>;

  constructor(faults: Pick<Faults, 'strike'>, clock: Pick<Clock, 'now'>) {
    this.#faults = faults;
    this.#clock = clock;
  }

  /** Hides the resources that a response reports as created, if a fault matches. */
  note(action: string, answer: string): void {
    const found = madeIn(action, answer);
    if (found === undefined || found.made.length === 0) return;
    const struck = this.#faults.strike(
      'not-visible-yet',
      ({ resource }) => resource === undefined || resource === found.kind,
      `${found.kind} ${found.made[0]?.name ?? ''}`,
    );
    if (struck === undefined) return;
    const until = this.#clock.now() + struck.fault.seconds * 1000;
    this.#hidden = [...this.#hidden, ...found.made.map((made) => ({ made, until }))];
  }

  /** Throws EC2's NotFound error if a parameter names a hidden resource. */
  requireVisible(parameters: Readonly<Record<string, string>>): void {
    if (this.#hidden.length === 0) return;
    const now = this.#clock.now();
    this.#hidden = this.#hidden.filter(({ until }) => now < until);
    const named = this.#hidden.find(({ made }) =>
      Object.entries(parameters).some(([parameter, value]) => names(made, parameter, value)),
    );
    if (named !== undefined) throw unknownResource(named.made);
  }
}
