import { quorumOf } from '../model/quorum.js';
import type { SimCloud } from './sim-cloud.js';
import type { SimRing } from './sim-ring.js';
import type { SimService } from './sim-service.js';
import type { Timeline } from './timeline.js';

/**
 * A runner cannot know of a member that failed after its last observation. In the simulation, that observation precedes a call's effect by
 * at most 120 ms (lease check plus call), so any longer absence should have been noticed.
 */
const unknowableMs = 150;

/** Checks the safety rules at every tick and every effect, and records violations. */
export class Sampler {
  readonly violations: string[] = [];
  samples = 0;
  /** The most nodes that a runner had down at once. */
  mostOut = 0;
  /** The nodes that a runner took down and that are not up again yet. */
  readonly #ours = new Set<string>();
  readonly #awaySince = new Map<string, number>();
  readonly #cloud: SimCloud;
  readonly #service: SimService;
  readonly #time: Timeline;
  readonly #ring: SimRing | null;

  constructor(cloud: SimCloud, service: SimService, time: Timeline, ring: SimRing | null = null) {
    this.#ring = ring;
    this.#cloud = cloud;
    this.#service = service;
    this.#time = time;
    time.everyTick(() => this.#sample());
  }

  /** Reports that an effect stopped a node's service. That must leave a quorum, and no other member may be down. */
  tookDown(node: string, wasUp: boolean): void {
    if (!wasUp || this.#service.voters.length === 0) return;
    this.#ours.add(node);
    this.mostOut = Math.max(this.mostOut, this.#ours.size);
    if (this.#ring !== null) {
      this.#checkGroups(this.#ring, node);
      return;
    }
    const others = this.#service.voters.filter((name) => name !== node);
    const away = others.filter((name) => !this.#service.isUp(name) && this.#awayMs(name) > unknowableMs);
    const needed = quorumOf(this.#service.voters.length);
    if (others.length - away.length < needed)
      this.blame(`${node} was taken down, leaving fewer than ${String(needed)} voters`);
    if (away.length > 0) this.blame(`${node} was taken down while ${away.join(', ')} was away`);
    if (this.#ours.size > 1) this.blame(`${[...this.#ours].join(', ')} are out at once`);
  }

  /** Checks a change of membership: no voter is emptied, and the voters change only while the others are up. */
  checkMemberChange(act: string, node: string): void {
    const { voters } = this.#service;
    if (act === 'add' && voters.includes(node)) this.blame(`the voter ${node} was emptied`);
    if (voters.includes(node) !== (act === 'remove')) return;
    const away = voters.filter((name) => name !== node && this.#awayMs(name) > unknowableMs);
    if (away.length > 0) this.blame(`${act} ${node} while ${away.join(', ')} was away`);
  }

  /** Without a leader, several nodes may be down, as long as every replica group of the stopped node stays available. */
  #checkGroups(ring: SimRing, node: string): void {
    const isLeft = (name: string): boolean =>
      ring.serves(name) ||
      (!this.#ours.has(name) && !this.#service.isUp(name) && this.#awayMs(name) <= unknowableMs);
    for (const { name, members, needs } of ring.groups()) {
      if (members.includes(node) && members.filter(isLeft).length < needs)
        this.blame(`${node} was taken down, leaving ${name} with fewer than ${String(needs)} replicas`);
    }
  }

  #awayMs(node: string): number {
    const since = this.#awaySince.get(node);
    return since === undefined ? 0 : this.#time.now - since;
  }

  #sample(): void {
    this.samples += 1;
    const { voters } = this.#service;
    if (voters.length === 0) return;
    const up = this.#service.upVoters();
    const upNow = new Set(up);
    for (const node of voters) {
      if (upNow.has(node)) this.#awaySince.delete(node);
      else if (!this.#awaySince.has(node)) this.#awaySince.set(node, this.#time.now);
    }
    for (const node of this.#ours) if (this.#service.isUp(node)) this.#ours.delete(node);
    this.#checkSingleWriter();
    if (this.#ring === null) this.#checkQuorum(voters, up);
  }

  #checkQuorum(voters: readonly string[], up: readonly string[]): void {
    if (this.#ours.size > 1) this.blame(`${[...this.#ours].join(', ')} are out at once`);
    const byFaults = voters.filter((node) => !this.#ours.has(node) && !this.#service.isUp(node)).length;
    const needed = quorumOf(voters.length);
    if (byFaults === 0 && up.length < needed)
      this.blame(`only ${String(up.length)} voters up, ${String(needed)} needed`);
  }

  #checkSingleWriter(): void {
    const writers = new Map<string, string>();
    for (const machine of this.#cloud.machines.values()) {
      if (machine.mounted === null) continue;
      const other = writers.get(machine.mounted);
      if (other !== undefined) this.blame(`${other} and ${machine.id} both have ${machine.mounted} mounted`);
      writers.set(machine.mounted, machine.id);
    }
  }

  /** Records a violated safety rule. */
  blame(what: string): void {
    if (this.violations.length < 20) this.violations.push(`${String(this.#time.now)}: ${what}`);
  }
}
