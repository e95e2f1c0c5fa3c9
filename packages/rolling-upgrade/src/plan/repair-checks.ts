import { isShort, toRebuildGroup, weakestGroup } from '../model/groups.js';
import { byId } from '../model/index-of.js';
import { quorumOf } from '../model/quorum.js';
import type { Refusal } from './refusal.js';
import { isRebuilt, isSelected, type RepairRequest } from './repair.js';
import type { ServiceRules } from './service-rules.js';

/** Refuses to give a new instance to a member that has lost its data: that would not help, and it must not vote under its old identity. */
export function dataLost(request: RepairRequest): readonly Refusal[] {
  // Skip adopted clusters (`replace-root-volume`): their volumes lack the tags from which Moult detects data loss.
  if (request.only !== undefined || request.release.strategy === 'replace-root-volume') return [];
  return request.states.flatMap(({ spec, lost }): readonly Refusal[] =>
    lost === null || lost === 'volume-missing' ? [] : [{ kind: 'data-lost', node: spec.name, loss: lost }],
  );
}

/** Safety rule: only a quorum of the other members is sure to have every acknowledged write. */
export function rebuildWithoutQuorum(request: RepairRequest): readonly Refusal[] {
  const { states } = request;
  const nodes = states.filter((state) => isRebuilt(request, state)).map(({ spec }) => spec.name);
  const sources = states.filter((state) => state.health === 'healthy' && !isRebuilt(request, state));
  const groups = request.observation.service.groups?.map(toRebuildGroup) ?? [];
  const isSource = (name: string): boolean => sources.some(({ spec }) => spec.name === name);
  const short = nodes.map((node) => weakestGroup(groups, node, isSource)).find(isShort);
  if (short !== undefined) return [{ kind: 'no-quorum', nodes, healthy: short.left, needed: short.needs }];
  const healthy = sources.length;
  const needed = quorumOf(states.length);
  return nodes.length === 0 || healthy >= needed ? [] : [{ kind: 'no-quorum', nodes, healthy, needed }];
}

/** Refuses to stop a healthy node while a node outside the plan is down. */
export function otherNodeOut(request: RepairRequest): readonly Refusal[] {
  const { states } = request;
  const out = states.filter((state) => !isSelected(request, state) && state.health !== 'healthy');
  const takesDown = states.some((state) => isSelected(request, state) && state.health === 'healthy');
  return takesDown && out.length > 0
    ? [{ kind: 'other-node-out', nodes: out.map(({ spec }) => spec.name) }]
    : [];
}

/** Safety rule: a repair does not start a version that cannot read the data. A member that responds is checked by its own version. */
export function olderThanData(request: RepairRequest & { readonly rules: ServiceRules }): readonly Refusal[] {
  const { intent, release, observation, rules, states } = request;
  if ((intent !== 'create' && intent !== 'heal') || release.strategy === 'restart') return [];
  const to = release.serviceVersion;
  return states.flatMap((state): readonly Refusal[] => {
    const from = byId(observation.cloud.volumes).get(state.spec.volume)?.version;
    if (from === undefined || state.version !== null || state.lost !== null) return [];
    if (!isSelected(request, state) || isRebuilt(request, state)) return [];
    if (to.localeCompare(from, 'en', { numeric: true }) >= 0) return [];
    const ruling = rules.wayBack({ from, to, spread: 'mixed' });
    return ruling.kind === 'allowed' ? [] : [{ kind: 'no-way-back', from, to, because: ruling.because }];
  });
}
