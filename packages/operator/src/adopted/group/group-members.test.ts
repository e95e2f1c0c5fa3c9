import type { ObservedScalingGroup } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import type { AdoptedCluster, MemberNode } from '../cluster/record.js';
import { Roster } from '../cluster/roster.js';
import { GroupMembers } from './group-members.js';

const node = (name: string, instance: string) => ({ name, instance }) as MemberNode;
const groupOf = (...ids: string[]) =>
  ({
    instances: ids.map((id) => ({ id, lifecycle: 'InService', member: { because: 'new' } })),
  }) as unknown as ObservedScalingGroup;

async function follow(found: MemberNode, group: ObservedScalingGroup, kept: readonly string[]) {
  const roster = new Roster({ nodes: [node('a', 'i-1'), node('b', 'i-2')] } as unknown as AdoptedCluster);
  const members = new GroupMembers(roster, () => Promise.resolve(found));
  members.update(group, kept);
  await members.settle();
  const { instances } = members.update(group, kept);
  return {
    nodes: roster.cluster.nodes.map(({ name, instance }) => `${name} ${instance}`),
    last: instances.at(-1)?.member,
  };
}

test('a successor with the name of a member is reported, and does not replace that member', async () => {
  expect(await follow(node('a', 'i-3'), groupOf('i-1', 'i-2', 'i-3'), [])).toEqual({
    nodes: ['a i-1', 'b i-2'],
    last: { name: 'a' },
  });
});

test('a successor may take the name of a node that has left the group', async () => {
  expect((await follow(node('a', 'i-3'), groupOf('i-2', 'i-3'), [])).nodes).toEqual(['b i-2', 'a i-3']);
});

test('a node that the run still expects stays although the group no longer lists it', async () => {
  expect((await follow(node('c', 'i-3'), groupOf('i-2', 'i-3'), ['a'])).nodes).toEqual([
    'a i-1',
    'b i-2',
    'c i-3',
  ]);
});
