import { type GroupInstance, isLeaving, type ObservedScalingGroup } from '@moult/rolling-upgrade/internal';
import type { MemberNode } from '../cluster/record.js';
import type { Roster } from '../cluster/roster.js';

/** Finds the member on an instance, or says why it is not known. It never rejects. */
export type Identify = (instance: string) => Promise<MemberNode | string>;

/** Keeps a roster in step with the instances of an Auto Scaling group. */
export class GroupMembers {
  readonly #roster: Roster;
  readonly #identify: Identify;
  readonly #results = new Map<string, MemberNode | string>();
  readonly #running = new Map<string, Promise<void>>();

  constructor(roster: Roster, identify: Identify) {
    this.#roster = roster;
    this.#identify = identify;
  }

  /**
   * Adds the members that have been identified, and drops the nodes that have left the group, unless `kept` names them. Returns the group
   * with its members. New instances are inspected in the background, because that would make an observation too old to act on.
   */
  update(group: ObservedScalingGroup, kept: readonly string[]): ObservedScalingGroup {
    const nodes = this.#roster.cluster.nodes.filter(
      ({ name, instance }) => kept.includes(name) || group.instances.some(({ id }) => id === instance),
    );
    for (const { id } of group.instances.filter((one) => !isLeaving(one))) {
      if (nodes.some(({ instance }) => instance === id)) continue;
      const found = this.#results.get(id);
      if (typeof found !== 'object') this.#inspect(id);
      // Safety rule: a second member of the same name must not take over the connections to the first.
      else if (nodes.every(({ name }) => name !== found.name)) nodes.push(found);
    }
    // A record needs a node, and a listing without any of them proves nothing.
    if (nodes.length > 0) this.#roster.setNodes(nodes);
    return { ...group, instances: group.instances.map((one) => ({ ...one, member: this.#findMember(one) })) };
  }

  /** Resolves once the running inspections have ended. */
  async settle(): Promise<void> {
    await Promise.all(this.#running.values());
  }

  #inspect(id: string): void {
    if (this.#running.has(id)) return;
    const inspection = this.#identify(id).then((found) => {
      this.#results.set(id, found);
      this.#running.delete(id);
    });
    this.#running.set(id, inspection);
  }

  #findMember({ id, member }: GroupInstance): GroupInstance['member'] {
    const found = this.#roster.cluster.nodes.find(({ instance }) => instance === id) ?? this.#results.get(id);
    if (found === undefined) return member;
    return typeof found === 'string' ? { because: found } : { name: found.name };
  }
}
