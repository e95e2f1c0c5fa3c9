import type { RebuildContext } from '@moult/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MongoMember } from '../client/member.js';
import { dropMember, type Member, moveMembers, putMember, suspendMember } from './member-settings.js';
import { rebuild } from './rebuild.js';

const createNode = (at: number, network = '10.0.0') => ({
  name: `db-${String(at)}`,
  zone: 'a',
  serviceAddress: `${network}.${String(at)}`,
});
const createMember = (_id: number, settings: object = {}): Member => ({
  _id,
  host: `10.0.0.${String(_id)}:27017`,
  tags: { moult_node: `db-${String(_id)}` },
  ...settings,
});
const reporting = { hidden: true, priority: 0, tags: { moult_node: 'db-3', use: 'reporting' } };
const members = [createMember(1), createMember(2, { priority: 5 }), createMember(3, reporting)];
const [second, third] = [createNode(2), createNode(3)];

test('a rebuilt member keeps its settings, wherever the rebuild starts again', async () => {
  let config: unknown = { version: 1, members };
  const spy = vi.spyOn(MongoMember.prototype, 'run').mockImplementation(({ send, reply }) => {
    config = send['replSetReconfig'] ?? config;
    return Promise.resolve(reply.parse({ isWritablePrimary: true, config }));
  });
  onTestFinished(() => spy.mockRestore());
  for (const step of ['remove', 'remove', 'add', 'remove', 'add', 'add'] as const)
    await rebuild[step]?.({ connection: { nodes: ['db-1'] }, node: third } as unknown as RebuildContext);
  expect(config).toEqual({ version: 5, members });
});

test('a rebuilt member votes, and is not delayed', () => {
  const delayed = members.with(2, createMember(3, { ...reporting, votes: 0, secondaryDelaySecs: 60 }));
  expect(putMember(suspendMember(delayed, third), third, {})).toEqual(members);
});

test('two members that are out at once both keep their settings', () => {
  const alone = suspendMember(suspendMember(members, third), second);
  expect(putMember(putMember(alone, second, {}), third, {})).toEqual(members);
});

test('a node that a resize has removed comes back without settings', () => {
  const smaller = dropMember(suspendMember(members, third), third);
  expect(putMember(smaller, third, {})).toEqual(members.with(2, createMember(3)));
});

test('a new member that was hidden meanwhile gets its vote, and no priority', () => {
  expect(putMember(members, third, { votes: 1, priority: 1 })[2]).toMatchObject({ ...reporting, votes: 1 });
});

test.each([
  ['all members', members],
  ['a member that was being rebuilt', suspendMember(members, third)],
  [
    'a member without its name',
    members.with(2, createMember(3, { ...reporting, tags: { use: 'reporting' } })),
  ],
])('a backup with %s keeps their settings at other addresses', (_, saved) => {
  const moved = moveMembers(
    saved,
    [1, 2, 3].map((at) => createNode(at, '10.1.0')),
  );
  expect(moved).toMatchObject([{}, { priority: 5 }, { ...reporting, host: '10.1.0.3:27017' }]);
  expect(moved[0]?.tags).toEqual({ moult_node: 'db-1' });
});

test('a restore removes a delay, which would keep the logins from that member', () => {
  const delayed = [createMember(1), createMember(2, { priority: 0, secondaryDelaySecs: 3_600 })];
  expect(moveMembers(delayed, [createNode(1), second])[1]).toEqual(createMember(2, { priority: 0 }));
});

test('a restore to fewer nodes leaves one electable', () => {
  expect(moveMembers(members, [third])).toMatchObject([{ priority: 1, hidden: false, tags: reporting.tags }]);
});
