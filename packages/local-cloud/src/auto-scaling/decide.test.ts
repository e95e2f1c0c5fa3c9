import { expect, test } from 'vitest';
import type { GroupInstance, LaunchSource, ScalingGroup } from '../model/scaling-group.js';
import { nextLaunch, nextTermination } from './decide.js';

type Member = string | (Partial<GroupInstance> & { readonly zone: string });
type Process = Parameters<ScalingGroup['suspended']['add']>[0];

const version = (number: string): LaunchSource => ({
  kind: 'template',
  id: 'lt-1',
  name: 'kv',
  version: number,
});

/** A group in the zones a, b and c whose three sizes are 3. A member is a zone or an instance, and its id is its position. */
function groupOf(members: readonly Member[], ...suspended: readonly Process[]): ScalingGroup {
  const instances = members.map((member, index): GroupInstance => ({
    id: String(index),
    source: version('2'),
    lifecycle: 'InService',
    since: 0,
    health: 'Healthy',
    awaitsHooks: false,
    actions: [],
    ...(typeof member === 'string' ? { zone: member } : member),
  }));
  return {
    name: 'kv',
    arn: 'arn',
    createdAt: 0,
    settings: {
      source: version('$Latest'),
      locations: [{ zone: 'a' }, { zone: 'b' }, { zone: 'c' }],
      min: 3,
      max: 3,
      desired: 3,
      healthCheckType: 'EC2',
      graceSeconds: 0,
    },
    state: 'active',
    checkedAt: 0,
    launchAfter: 0,
    zoneLaunchAfter: new Map(),
    hooks: new Map(),
    tags: new Map(),
    suspended: new Set(suspended),
    instances: new Map(instances.map((instance) => [instance.id, instance])),
    activities: [],
  };
}

const standby = (zone: string): Member => ({ zone, lifecycle: 'Standby' });
const pending = (zone: string): Member => ({ zone, lifecycle: 'Pending:Wait' });

test.each<[string, ScalingGroup, string | undefined]>([
  ['a balanced group launches nothing', groupOf(['a', 'b', 'c']), undefined],
  ['an instance in standby does not count in its zone', groupOf(['a', standby('b'), 'c']), 'b'],
  ['a tie goes against the zone of the instance in standby', groupOf(['a', 'a', standby('b')]), 'c'],
  ['a waiting instance counts', groupOf(['a', standby('b'), 'c', pending('b')]), undefined],
  [
    'a terminating instance does not count',
    groupOf(['a', 'b', { zone: 'c', lifecycle: 'Terminating:Wait' }]),
    'c',
  ],
  [
    'a zone that refused a launch is skipped',
    { ...groupOf(['a', 'b']), zoneLaunchAfter: new Map([['c', 1]]) },
    'a',
  ],
])('%s', (_name, group, zone) => {
  expect(nextLaunch(group, 0)).toEqual(zone && { location: { zone }, rebalances: false });
});

test.each<[string, ScalingGroup, boolean]>([
  ['exceeds the maximum size', groupOf(['a', 'a', 'b']), true],
  ['leaves a zone that was removed', groupOf(['a', 'b', 'd']), true],
  ['launches while Terminate is suspended', groupOf(['a', 'a', 'b'], 'Terminate'), true],
  ['stops while it is suspended', groupOf(['a', 'a', 'b'], 'AZRebalance'), false],
  ['stops while Launch is suspended', groupOf(['a', 'a', 'b'], 'Launch'), false],
  ['waits for a launch', groupOf(['a', 'a', pending('b')]), false],
  ['moves one instance at a time', groupOf(['a', 'a', 'a', 'b']), false],
  [
    'waits for a zone that refused a launch',
    { ...groupOf(['a', 'a', 'b']), zoneLaunchAfter: new Map([['c', 1]]) },
    false,
  ],
])('rebalancing %s', (_name, group, launches) => {
  expect(nextLaunch(group, 0)).toEqual(launches ? { location: { zone: 'c' }, rebalances: true } : undefined);
});

test.each<[string, ScalingGroup, string | undefined]>([
  ['the oldest instance of the fullest zone', groupOf(['a', 'b', 'b', 'c']), '1'],
  ['an older template version first', groupOf(['a', 'b', { zone: 'b', source: version('1') }, 'c']), '2'],
  ['an instance from another source first', groupOf(['a', 'b', { zone: 'b', source: undefined }, 'c']), '2'],
  ['an instance of a removed zone first', groupOf(['a', 'a', 'b', 'd']), '3'],
  ['no instance in standby', groupOf([standby('a'), 'a', 'b', 'c']), undefined],
  [
    'nothing before the instance that rebalances is in service',
    groupOf(['a', 'a', 'b', { zone: 'c', lifecycle: 'Pending', rebalances: true }]),
    undefined,
  ],
  [
    'no instance in service while Terminate is suspended',
    groupOf(['a', 'a', 'b', 'c'], 'Terminate'),
    undefined,
  ],
  [
    'a pending instance while Terminate is suspended',
    groupOf(['a', 'a', 'b', pending('c')], 'Terminate'),
    '3',
  ],
])('a scale-in terminates %s', (_name, group, id) => {
  expect(nextTermination(group)?.instance.id).toBe(id);
});
