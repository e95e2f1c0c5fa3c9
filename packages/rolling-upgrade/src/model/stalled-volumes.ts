import type { VolumeStall } from './mounted-volume.js';
import type { Observation, ObservedMember } from './observation.js';
import type { MemberProblem } from './problem.js';

/** A node whose image reports that its data volume has stalled. */
export interface StalledNode extends VolumeStall {
  readonly node: string;
}

/** The nodes whose data volumes have stalled. Images without the watch report none. Pure. */
export function listStalledNodes({
  cloud,
  guests,
}: Pick<Observation, 'cloud' | 'guests'>): readonly StalledNode[] {
  return cloud.instances.flatMap(({ id, node }) => {
    const answer = guests.find(({ instance }) => instance === id)?.answer;
    const stall = answer?.kind === 'answered' && answer.volume.kind === 'mounted' && answer.volume.stall;
    return stall ? [{ node, ...stall }] : [];
  });
}

/** The problem of a member whose data volume has stalled. Pure. */
export function describeStall({ seconds, fence }: VolumeStall): MemberProblem {
  const message = `its data volume has stalled for ${String(seconds)} s${describeFence(fence)}`;
  return { kind: 'volume-stalled', message };
}

function describeFence(fence: VolumeStall['fence']): string {
  switch (fence?.kind) {
    case 'due':
      return ', and it will be fenced after 30 s, so that another member takes over';
    case 'fenced':
      return ', and it is fenced, so that another member takes over';
    case 'blocked':
      return `, and it is not fenced, because ${fence.because}`;
    case 'follower':
    case undefined:
      return '';
  }
}

/** Makes members with a stalled volume unhealthy, because they may still answer from memory. Pure. */
export function markStalledMembers(seen: Observation): Observation {
  const stalled = listStalledNodes(seen);
  if (stalled.length === 0) return seen;
  const members = seen.service.members.map((member) => {
    const stall = stalled.find(({ node }) => node === member.node);
    return stall === undefined ? member : addStall(member, stall);
  });
  return { ...seen, service: { ...seen.service, members } };
}

function addStall({ answer, ...member }: ObservedMember, stall: VolumeStall): ObservedMember {
  const problems = [describeStall(stall)];
  return {
    ...member,
    answer: answer.kind === 'answered' ? { ...answer, healthy: false, problems } : { ...answer, problems },
  };
}

/**
 * Counts the followers of a stalled leader as healthy if they are only behind it, because they cannot receive the writes that it has only in
 * memory. Safety rule: this serves a diagnosis, and never the gates of a run. Pure.
 */
export function excuseLagBehindStall(seen: Observation): Observation {
  const stalled = listStalledNodes(seen);
  if (stalled.length === 0) return seen;
  const members = seen.service.members.map((member) => excuseLag(member, stalled));
  return { ...seen, service: { ...seen.service, members } };
}

function excuseLag(member: ObservedMember, stalled: readonly StalledNode[]): ObservedMember {
  if (member.answer.kind !== 'answered') return member;
  const { problems = [], ...answer } = member.answer;
  const isOnlyBehind = problems.length > 0 && problems.every(({ kind }) => kind === 'catching-up');
  if (!isOnlyBehind || !stalled.some(({ node }) => node === answer.leader)) return member;
  return { ...member, answer: { ...answer, healthy: true } };
}
