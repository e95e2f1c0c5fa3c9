/** Fault injection for connections to members: a test can route a node to the wrong member, or make a member appear to lag. */
export class FaultyRoutes {
  readonly #wrong = new Map<string, string>();
  readonly #behind = new Map<string, number>();

  /** Routes connections for `node` to the member of `to`. Null restores the route. */
  misroute(node: string, to: string | null): void {
    if (to === null) this.#wrong.delete(node);
    else this.#wrong.set(node, to);
  }

  /** The node whose member a connection for `node` actually reaches. */
  endOf(node: string): string {
    return this.#wrong.get(node) ?? node;
  }

  /** Makes a member report that it is this many entries behind. A real member cannot be delayed while it still responds. */
  holdBack(node: string, entries: number): void {
    this.#behind.set(node, entries);
  }

  /** The applied index that the member of `node` should report, given its real one. */
  indexOf(node: string, own: number): number {
    return own - (this.#behind.get(node) ?? 0);
  }
}
