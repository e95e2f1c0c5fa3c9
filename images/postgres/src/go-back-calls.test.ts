// @module-tag programs
import { expect, test } from 'vitest';
import { Member } from './testing/member.js';

const systemKey = '/service/orders-17/initialize';
const system = '7587700000000000000';
const abandoned = '0000000000';
const waitingStandby = { '/service/orders/members/pg-2': '{"pause":true}' };

/** The volume of the member that converted its data from PostgreSQL 15 to 17, which has since taken writes. */
const converted = {
  major: '17',
  before: '15',
  converted: 'shut down',
  '17/global/pg_control': 'in production',
  '15/global/pg_control.old': 'shut down',
};

test('the converting member keeps its data while another member leads with PostgreSQL 17', () => {
  const etcd = { ...waitingStandby, [systemKey]: system, '/service/orders-17/leader': 'pg-3' };
  using member = new Member(converted, etcd);
  expect(member.run('convert-data', 'undo', '17').status).toBe(1);
  expect([member.etcd, member.asked, member.read('major')]).toEqual([etcd, '', '17']);
});

test('the converting member marks PostgreSQL 17 as abandoned when it rolls back', () => {
  using member = new Member(converted, { ...waitingStandby, [systemKey]: system });
  expect(member.run('convert-data', 'undo', '17').status).toBe(0);
  expect([member.etcd[systemKey], member.read('major')]).toEqual([abandoned, '15']);
});

test('a member discards abandoned data before Patroni starts', () => {
  using member = new Member(converted, { [systemKey]: abandoned });
  expect(member.run('postgres-configure').status).toBe(0);
  expect([member.read('major'), member.read('17/global/pg_control')]).toEqual(['15', null]);
});

test.each([
  ['is not rolled back automatically if it may have taken writes', 'in production', '17'],
  ['is rolled back if it never ran', 'shut down', '15'],
])('converted data that fails to start %s', (_, control, major) => {
  using member = new Member({ ...converted, '17/global/pg_control': control }, waitingStandby);
  member.replaceProgram('journalctl', 'for start in 1 2 3 4; do echo "Postgresql is not running"; done');
  expect(member.run('convert-data', 'convert', '17').status).toBe(1);
  expect(member.read('major')).toBe(major);
});
