/**
 * Keeps fault names unique across API faults and machine faults. A name is reserved before the fault is applied, so only one of two
 * concurrent requests for it succeeds.
 */
export class FaultNames {
  readonly #taken = new Set<string>();
  /** The next number for default fault names, per kind, so that faults of one kind do not change the names of another. */
  readonly #numbers = new Map<string, number>();

  /** Reserves the given name, or generates one from the kind and a number. Throws a TypeError if it is taken. */
  take(given: string | undefined, kind: string): string {
    const name = given ?? this.#next(kind);
    if (this.#taken.has(name)) throw new TypeError(`Fault, field name: ${name} is taken.`);
    this.#taken.add(name);
    return name;
  }

  /** Makes the name available again. */
  free(name: string): void {
    this.#taken.delete(name);
  }

  #next(kind: string): string {
    let number = this.#numbers.get(kind) ?? 0;
    do number += 1;
    while (this.#taken.has(`${kind}-${number}`));
    this.#numbers.set(kind, number);
    return `${kind}-${number}`;
  }
}
