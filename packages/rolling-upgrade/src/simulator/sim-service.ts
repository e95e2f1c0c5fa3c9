import type { MemberAnswer, ObservedGuard, ObservedMember, ObservedService } from '../model/observation.js';
import type { UnsafeSetting } from '../model/unsafe-setting.js';
import { quorumOf } from '../model/quorum.js';
import type { NodeSpec } from '../model/release.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { Disk, Machine } from './machine.js';
import type { CloudParts, SimCloud } from './sim-cloud.js';
import { SimData } from './sim-data.js';

/** A member of the simulated service. */
export interface Member {
  readonly node: NodeSpec;
  machine: Machine | null;
  since: number;
  /** When the member was last up, which autopilot and elections depend on. */
  lastUp: number;
}

/** How many entries a lagging member applies per tick, in addition to the load. An idle cluster writes two per tick. */
const catchUpPerTick = 200;

/** The largest lag (entries) at which a member is healthy, as in the etcd driver. */
const healthyLag = 1_000;

const outdated = { kind: 'stale-data', message: 'the others have removed the log that it needs' } as const;

/** A replicated service: voters, terms, lag, elections, and an autopilot that drops absent members. */
export class SimService {
  readonly members: Map<string, Member>;
  voters: readonly string[] = [];
  /** Learners and removed members, which do not become voters by themselves. */
  readonly nonVoters: Set<string> = new Set<string>();
  leader: string | null = null;
  term = 0;
  index = 0;
  sentinelAt: number | null = null;
  /** The entries that applications write per tick. Under load, each follower is read later than the leader, and has advanced meanwhile. */
  load = 0;
  /** How many members a new cluster waits for. */
  formsWith: number;
  guard: Record<string, string> = { cleanup: 'true' };
  unsafe: UnsafeSetting[] = [];
  /** Versions by image. */
  readonly versions: Map<string, string> = new Map<string, string>();
  /** By image, the version that runs on data that was not converted. */
  readonly versionsBefore: Map<string, string> = new Map<string, string>();
  readonly data: SimData = new SimData();
  /** The node that was told to convert its data. It is the only possible leader until the conversion ends or is undone (null). */
  converts: string | null = null;
  /** Why the data cannot be converted, or null if it can. */
  inconvertible: string | null = null;
  /** Images with which a member never becomes healthy. */
  readonly sickImages: Set<string> = new Set<string>();
  /** Nodes whose connections are misrouted to another node's member. */
  readonly wrongWays: Map<string, string> = new Map<string, string>();
  /** Members that receive no log entries. */
  readonly heldBack: Set<string> = new Set<string>();
  /** The result of verifying a snapshot: `yes`, or the problem. */
  snapshotCheck = 'yes';
  /** The data conversion operations in progress. The first call of each returns `again`, so that the caller has to poll. */
  readonly #atWork = new Set<string>();
  readonly #cloud: SimCloud;
  readonly #parts: CloudParts;
  #leaderlessSince = 0;

  constructor(nodes: readonly NodeSpec[], cloud: SimCloud, parts: CloudParts) {
    this.#cloud = cloud;
    this.#parts = parts;
    this.members = new Map(nodes.map((node) => [node.name, { node, machine: null, since: 0, lastUp: 0 }]));
    this.formsWith = nodes.length;
    parts.time.everyTick(() => this.#tick());
  }

  isUp(node: string): boolean {
    const member = this.members.get(node);
    return member !== undefined && this.#servingMachine(member) !== null;
  }

  /** Voters that are up. */
  upVoters(): readonly string[] {
    return this.voters.filter((node) => this.isUp(node));
  }

  /** Registers a started service process as the member of its instance's node. */
  started(machine: Machine): void {
    const member = this.members.get(machine.node);
    if (member === undefined) return;
    member.machine = machine;
    member.since = this.#parts.time.now;
  }

  transfer(from: string, to: string): Outcome {
    if (this.leader !== from) return done();
    if (!this.isUp(to)) return { kind: 'again', because: `${to} cannot lead now` };
    this.#lead(to);
    return done();
  }

  /** Writes the marker key, then saves and verifies a snapshot. */
  saveSnapshot(): Outcome {
    if (this.leader === null) return { kind: 'again', because: 'no leader' };
    this.sentinelAt ??= this.index;
    return done({ inspected: this.snapshotCheck, index: this.index });
  }

  /** Checks, converts, copies or restores a node's data. That takes time, during which its member is down. */
  convert(act: 'check' | 'convert' | 'copy' | 'restore', node: string): Outcome {
    const member = this.members.get(node);
    if (member === undefined || !this.isUp(node)) return { kind: 'again', because: 'no SSH banner' };
    if (act === 'check')
      return this.inconvertible === null ? done() : { kind: 'refused', because: this.inconvertible };
    if (act === 'convert') this.converts = node;
    if (!this.#atWork.delete(`${act} ${node}`) && this.data.converted.has(node) === (act === 'restore')) {
      this.#atWork.add(`${act} ${node}`);
      return { kind: 'again', because: `${node} is busy` };
    }
    return this.#endWork(act, member);
  }

  #endWork(act: 'convert' | 'copy' | 'restore', member: Member): Outcome {
    const { name } = member.node;
    const isRefused = act === 'convert' && this.inconvertible !== null;
    this.converts = null;
    if (isRefused) return { kind: 'refused', because: this.inconvertible ?? '' };
    const others = [...this.members.keys()].filter((other) => other !== name);
    if (act === 'convert') this.data.convertInPlace(name, others);
    if (act === 'copy') this.data.converted.add(name);
    if (act === 'restore') this.data.restore(name);
    if (this.leader === name && this.data.withoutData.has(name)) this.leader = null;
    member.since = this.#parts.time.now;
    return done();
  }

  setGuard(settings: Readonly<Record<string, string>>): Outcome {
    if (this.leader === null) return { kind: 'again', because: 'no leader' };
    this.guard = { ...settings };
    return done();
  }

  look(nodes: readonly string[]): ObservedService {
    return {
      members: nodes.map((node) => this.#report(node)),
      guard: this.#observeGuard(),
      unsafe: this.unsafe,
    };
  }

  #observeGuard(): ObservedGuard {
    if (this.upVoters().length === 0) return { kind: 'unread' };
    return { kind: this.guard['cleanup'] === 'false' ? 'on' : 'off', settings: { ...this.guard } };
  }

  #report(node: string): ObservedMember {
    const at = this.#parts.time.now;
    const wrong = this.wrongWays.get(node);
    const member = wrong === undefined ? this.members.get(node) : undefined;
    const machine = member === undefined ? null : this.#servingMachine(member);
    const disk = member === undefined ? undefined : this.#cloud.disks.get(member.node.volume);
    if (member === undefined || machine === null || disk === undefined || this.data.withoutData.has(node)) {
      const because = wrong === undefined ? 'connection refused' : `${wrong} answers at its address`;
      return { node, at, answer: { kind: 'silent', because } };
    }
    return {
      node,
      at,
      answer: {
        kind: 'answered',
        ...this.#reportHealth(member, machine, disk),
        version: this.#versionOn(machine, node),
        term: this.term,
        leader: this.leader,
        voters: this.voters,
        appliedIndex: disk.applied + this.#countWritesUntilRead(node, disk.applied),
        digest: 'same',
        member: `member-of-${disk.id}`,
        ...(this.data.keepsOldData(node) && { keepsOtherData: true }),
        sentinel: this.sentinelAt === null || disk.applied < this.sentinelAt ? 'missing' : 'readable',
      },
    };
  }

  /** The leader is read first, and then one follower per tick. */
  #countWritesUntilRead(node: string, applied: number): number {
    if (this.load === 0 || this.leader === null || node === this.leader || applied < this.index) return 0;
    return this.load * ([...this.members.keys()].indexOf(node) + 1);
  }

  #versionOn({ root }: Machine, node: string): string {
    const before = this.versionsBefore.get(root?.image ?? '');
    if (before !== undefined && !this.data.converted.has(node)) return before;
    return this.versions.get(root?.image ?? '') ?? 'unknown';
  }

  #reportHealth(
    { since, node }: Member,
    { root }: Machine,
    { applied, damage }: Disk,
  ): Pick<MemberAnswer, 'healthy' | 'problems'> {
    if (damage === 'outdated') return { healthy: false, problems: [outdated] };
    const settled = this.#parts.time.now - since >= this.#parts.profile.serviceMs;
    const caughtUp = this.index - applied <= healthyLag;
    const isLikeLeader = this.data.converted.has(node.name) === this.data.converted.has(this.leader ?? '');
    const isSick = this.sickImages.has(root?.image ?? '');
    return { healthy: settled && caughtUp && isLikeLeader && !isSick && this.leader !== null };
  }

  #servingMachine({ machine, node }: Member): Machine | null {
    if (machine?.state !== 'running' || machine.service !== 'running' || machine.lost) return null;
    if (machine.booting || this.#cloud.crashes(machine)) return null;
    return machine.mounted === node.volume && machine.addresses.has(node.address) ? machine : null;
  }

  #tick(): void {
    const { now } = this.#parts.time;
    let ready = 0;
    for (const member of this.members.values()) {
      const machine = this.#servingMachine(member);
      if (machine === null) continue;
      member.lastUp = now;
      machine.wroteData = true;
      if (machine.mode === 'form') ready += 1;
    }
    if (this.voters.length === 0 && ready === this.formsWith) this.#form();
    this.#elect(now);
    if (this.leader === null) return;
    this.index += 2 + this.load;
    for (const member of this.members.values()) this.#replicate(member);
    if (this.guard['cleanup'] !== 'false') this.#prune(now);
    this.#admit(now);
  }

  #form(): void {
    this.voters = [...this.members.keys()].filter((node) => this.isUp(node));
  }

  /** If the leader is down or has lost its quorum, elects the most up-to-date member after an election timeout. */
  #elect(now: number): void {
    const up = this.upVoters();
    const quorum = this.voters.length > 0 && up.length >= quorumOf(this.voters.length);
    if (this.leader !== null && quorum && this.isUp(this.leader) && !this.#isOutdated(this.leader)) return;
    if (this.leader !== null) {
      this.leader = null;
      this.#leaderlessSince = now;
    }
    if (!quorum || now - this.#leaderlessSince < this.#parts.profile.electionMs) return;
    const able = up.filter((node) => this.#mayLead(node) && !this.#isOutdated(node));
    const furthest = able.sort(
      (a, b) => (this.#diskOf(b)?.applied ?? 0) - (this.#diskOf(a)?.applied ?? 0),
    )[0];
    if (furthest !== undefined) this.#lead(furthest);
  }

  #mayLead(node: string): boolean {
    return this.converts === null ? this.data.mayLead(node) : this.converts === node;
  }

  #lead(node: string): void {
    this.leader = node;
    this.term += 1;
  }

  #replicate(member: Member): void {
    const disk = this.#cloud.disks.get(member.node.volume);
    if (disk === undefined || this.#servingMachine(member) === null) return;
    if (this.heldBack.has(member.node.name) || disk.damage === 'outdated') return;
    this.data.withoutData.delete(member.node.name);
    disk.applied = Math.min(this.index, disk.applied + catchUpPerTick + this.load);
  }

  #prune(now: number): void {
    const gone = this.voters.filter(
      (node) => now - (this.members.get(node)?.lastUp ?? now) > this.#parts.profile.pruneMs,
    );
    const rest = this.voters.filter((node) => !gone.includes(node));
    // Autopilot never removes so many members that the quorum would be lost.
    if (gone.length > 0 && gone.length < this.voters.length / 2) this.voters = rest;
  }

  /** Promotes a new member to voter once it has been stable for a while. */
  #admit(now: number): void {
    if (this.voters.length === 0 || this.voters.length === this.members.size) return;
    const known = new Set([...this.voters, ...this.nonVoters]);
    for (const [name, member] of this.members) {
      if (known.has(name) || this.#servingMachine(member) === null) continue;
      if (now - member.since >= this.#parts.profile.stabilizationMs) this.voters = [...this.voters, name];
    }
  }

  #isOutdated(node: string): boolean {
    return this.#diskOf(node)?.damage === 'outdated';
  }

  #diskOf(node: string): Disk | undefined {
    return this.#cloud.disks.get(this.members.get(node)?.node.volume ?? '');
  }
}
