import type { CompanionFacts, MachineFacts, ServerFacts } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { instanceSurvey, machineSurvey } from '../../testing/surveys.js';
import { companionsOf } from './companions.js';
import { acceptLosses, obstacleReasons } from './finding.js';
import { judgeMachine, type SurveyedMachine, servicesDiffer } from './machines.js';

const any = { services: Object.values(adoptable), wanted: null };
const surveyed = (machine: MachineFacts, userData: string | null = null): SurveyedMachine => ({
  node: 'kv-1',
  instance: instanceSurvey({ userData: userData === null ? null : Buffer.from(userData) }),
  machine,
});
const judged = (server: Partial<ServerFacts>) => judgeMachine(surveyed(machineSurvey(server)), any);

test('a member with its data on a volume of its own can be adopted', () => {
  expect(judged({})).toEqual([]);
});

// Safety rules: an upgrade replaces the root volume, and stops and starts the service by its unit.
test.each([
  [
    'data on the root volume',
    { dataOnRoot: true, volumes: [] },
    /on the root volume, which an upgrade replaces/,
  ],
  ['a root volume under another name', { volumes: ['vol-root'] }, /on the root volume/],
  ['a write-ahead log on the root volume', { logsOnRoot: true }, /write-ahead log is on the root volume/],
  ['a disk without the id of a volume', { volumes: [] }, /cannot be mapped to an EBS volume/],
  ['data on two volumes', { volumes: ['vol-data', 'vol-b'] }, /several volumes/],
  ['a volume that EC2 has elsewhere', { volumes: ['vol-x'] }, /does not list vol-x/],
  ['a service without a unit', { unit: '' }, /not started by a systemd service/],
  [
    'a unit that has the server leave',
    { service: 'consul', stop: '{ path=/usr/bin/consul ; argv[]=/usr/bin/consul leave ; ignore_errors=no }' },
    /takes the server out of its cluster/,
  ],
] as const)('%s is refused', (_, server, says) => {
  expect(judged(server)).toEqual([
    expect.objectContaining({ kind: 'refused', node: 'kv-1', says: expect.stringMatching(says) as string }),
  ]);
});

test('data outside its directory and volume is refused, and so is the move of a part of the data', () => {
  const otherOpen = ['/var/lib/ledger/messages.db'];
  const judgeMove = (server: Partial<ServerFacts>) =>
    obstacleReasons(
      judgeMachine(surveyed(machineSurvey({ ...server, dataOnRoot: true, volumes: [] })), any, 'to-move'),
    );
  expect(judged({ otherData: ['/second/nodes/0/node.lock'] })).toMatchObject([
    { reason: 'data-volume-unsupported' },
  ]);
  expect([judgeMove({ otherOpen }), judgeMove({})]).toEqual([['data-volume-unsupported'], []]);
});

test('a file outside the data volume is refused, unless the loss of its folder is accepted', () => {
  const findings = judged({ otherOpen: ['/var/lib/hints/1.db', '/var/lib/hints/2.db', '/tmp/lock'] });
  expect(obstacleReasons(findings)).toEqual(['state-at-risk', 'state-at-risk']);
  expect(acceptLosses(findings, ['/tmp'])).toMatchObject([
    { kind: 'refused', next: expect.stringContaining('--accept-loss /var/lib/hints') as string },
    { kind: 'warning', node: 'kv-1' },
  ]);
});

test('a unit that is not enabled causes a warning', () => {
  expect(judged({ state: 'disabled' })).toMatchObject([{ kind: 'warning' }]);
});

test('a data volume that is not mounted at boot causes a warning with the line for /etc/fstab', () => {
  const mount = { at: '/data', uuid: 'u-1', type: 'xfs', options: 'rw', fstab: '', unit: '' };
  expect(judged({ mount })).toMatchObject([
    { kind: 'warning', next: expect.stringContaining('UUID=u-1 /data xfs defaults,nofail 0 2') as string },
  ]);
  expect(judged({ mount: { ...mount, unit: '/etc/systemd/system/data.mount' } })).toEqual([]);
});

test('user data is checked against the location of the data', () => {
  const found = judgeMachine(surveyed(machineSurvey(), '#!/bin/sh\nrm -rf /var/lib/etcd\n'), any);
  expect(found).toMatchObject([{ kind: 'refused', node: 'kv-1' }]);
});

test('a machine with no server, two servers or another service is refused with the specific cause', () => {
  const says = (servers: readonly string[], wanted: 'consul' | 'etcd' | null): string | undefined =>
    judgeMachine(surveyed({ arch: 'x86_64', servers, server: null }), { ...any, wanted })[0]?.says;
  expect(says([], null)).toBe('no server of consul or etcd runs there with its database open.');
  expect(says(['etcd'], 'consul')).toBe('no server of consul runs there with its database open.');
  expect(says(['consul', 'etcd'], null)).toBe('consul and etcd run there.');
  expect(says(['etcd', 'etcd'], null)).toBe(
    '2 servers of consul or etcd run there: Moult supports one per machine.',
  );
});

test('another stateful server on the machine is refused, unless it is accepted or a companion', () => {
  const machine = surveyed({ ...machineSurvey(), servers: ['consul', 'etcd'] });
  const findings = judgeMachine(machine, any);
  expect(obstacleReasons(acceptLosses(findings, ['vault']))).toEqual(['state-at-risk']);
  expect(acceptLosses(findings, ['consul'])).toMatchObject([
    { kind: 'warning', says: expect.stringContaining('consul') as string },
  ]);
  const adoption = { ...adoptable.etcd.adoption, companions: [adoptable.consul.adoption.server] };
  expect(
    judgeMachine(machine, { ...any, services: [adoptable.consul, { ...adoptable.etcd, adoption }] }),
  ).toEqual([]);
});

// Safety rule: a required companion service that the survey misses would be neither stopped nor given its files during an upgrade.
test('a machine without a required companion is refused', () => {
  const adoption = {
    ...adoptable.etcd.adoption,
    companions: [{ process: 'watcher', openFile: '.', required: true } as const],
  };
  const found = judgeMachine(surveyed(machineSurvey()), {
    ...any,
    services: [{ ...adoptable.etcd, adoption }],
  });
  expect(obstacleReasons(found)).toEqual(['server-not-found']);
});

test('nodes with different services are refused, and their units may differ', () => {
  const machines = [{ service: 'consul' }, {}, { unit: 'etcd3' }].map((one) => surveyed(machineSurvey(one)));
  expect(servicesDiffer(machines)).toMatchObject([
    { says: 'the nodes have different services: consul, etcd.' },
  ]);
  expect(servicesDiffer(machines.slice(1))).toEqual([]);
});

// Safety rule: systemd must be recent enough for an upgrade to tell whether it has stopped a member.
test.each([
  [null, ['systemd-too-old']],
  [218, ['systemd-too-old']],
  [219, []],
])('systemd %j is refused for %j', (systemd, reasons) => {
  expect(obstacleReasons(judgeMachine(surveyed({ ...machineSurvey(), systemd }), any))).toEqual(reasons);
});

test.each<[Partial<ServerFacts>, string]>([
  [{ container: true, unit: '' }, 'service-in-container'],
  [{ storage: 'instance-store' }, 'data-on-instance-store'],
  [{ storage: 'raid', volumes: ['vol-data', 'vol-b'] }, 'data-on-raid'],
])('%j is refused with %s', (server, reason) => {
  expect(obstacleReasons(judged(server))).toEqual([reason]);
});

const onRoot = { data: '/tmp', volumes: [], dataOnRoot: true };

// Safety rule: a companion's database on the root volume would be lost with it.
test.each<[Partial<CompanionFacts>, readonly string[], string | undefined]>([
  [{}, [], '/var/lib/etcd/store'],
  [{ ...onRoot, kind: 'directory' }, [], undefined],
  [onRoot, ['companion-data-misplaced'], undefined],
  [{ volumes: ['vol-b'] }, ['companion-data-misplaced'], undefined],
  [{ data: '/var/lib/etcd/member/store' }, ['companion-data-misplaced'], undefined],
  [{ logsOnRoot: true }, ['companion-data-misplaced'], '/var/lib/etcd/store'],
  [{ unit: '' }, ['no-systemd-unit'], '/var/lib/etcd/store'],
])('a companion with %j is refused for %j', (differences, reasons, data) => {
  const companion: CompanionFacts = {
    unit: 'store',
    state: 'enabled',
    kind: 'database',
    data: '/var/lib/etcd/store',
    volumes: ['vol-data'],
    dataOnRoot: false,
    logsOnRoot: false,
    container: false,
    ...differences,
  };
  const machine = machineSurvey({ data: '/var/lib/etcd/member', companions: [companion] });
  expect(obstacleReasons(judgeMachine(surveyed(machine), any))).toEqual(reasons);
  expect(companionsOf(machine.server as ServerFacts)[0]?.data).toBe(data);
});
