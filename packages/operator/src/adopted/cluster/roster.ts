import type { AdoptedCluster, MemberNode } from './record.js';

/** The adoption has not checked what a new root volume would lose on a later instance. */
const unsurveyed = {
  reason: 'nodes-differ',
  strategies: ['upgrade'],
  says: 'its Auto Scaling group has replaced members since the adoption.',
};

/** The record of an adopted cluster, whose nodes change while its Auto Scaling group replaces them. */
export class Roster {
  #cluster: AdoptedCluster;

  constructor(cluster: AdoptedCluster) {
    this.#cluster = cluster;
  }

  /** The same object for as long as the nodes stay the same. */
  get cluster(): AdoptedCluster {
    return this.#cluster;
  }

  /** Replaces the nodes. Safety rule: once a node is new, root volumes are replaced only after another adoption. */
  setNodes(nodes: readonly MemberNode[]): void {
    const { nodes: known, blockers = [] } = this.#cluster;
    const hasNew = nodes.some((node) => !known.includes(node));
    if (!hasNew && nodes.length === known.length) return;
    const others = blockers.filter(({ says }) => says !== unsurveyed.says);
    this.#cluster = {
      ...this.#cluster,
      nodes,
      ...(hasNew && { version: 2, blockers: [...others, unsurveyed] }),
    };
  }

  /** Returns a function whose value is created again whenever the nodes have changed, for clients that read them only once. */
  follow<Value>(create: () => Value): () => Value {
    let last: { readonly cluster: AdoptedCluster; readonly value: Value } | undefined;
    return () => {
      if (last?.cluster !== this.#cluster) last = { cluster: this.#cluster, value: create() };
      return last.value;
    };
  }
}
