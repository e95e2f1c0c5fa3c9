import type { AdoptedCluster, MemberNode } from './record.js';

/** The adoption has not checked what a new root volume would lose on a later instance. */
const unsurveyed = {
  reason: 'nodes-differ',
  strategies: ['upgrade'],
  says: 'its Auto Scaling group has launched it since the adoption.',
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

  /** Replaces the nodes. Safety rule: while the cluster has a new one, its root volumes are replaced only after another adoption. */
  setNodes(nodes: readonly MemberNode[]): void {
    const { nodes: known, blockers: recorded = [], ...rest } = this.#cluster;
    const added = nodes.filter((node) => !known.includes(node));
    if (added.length === 0 && nodes.length === known.length) return;
    const staying = known.filter((node) => nodes.includes(node)).map(({ name }) => name);
    const blockers = [
      ...recorded.filter(({ says, node = '' }) => says !== unsurveyed.says || staying.includes(node)),
      ...added.map(({ name }) => ({ ...unsurveyed, node: name })),
    ];
    this.#cluster = {
      ...rest,
      nodes,
      ...(blockers.length === 0 ? { version: 1 } : { version: 2, blockers }),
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
