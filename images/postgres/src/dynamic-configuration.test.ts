// @module-tag programs
import { expect, test, vi } from 'vitest';
import { createConvertingPrimary } from './testing/converting-primary.js';
import { Member } from './testing/member.js';

vi.setConfig({ testTimeout: 120_000 });

test("a new cluster gets Patroni's default ttl and retry_timeout, without failsafe mode", () => {
  using member = new Member({ major: '17' });
  expect(member.run('postgres-configure').status).toBe(0);
  const config = JSON.parse(member.read('../../run/patroni.json') ?? '') as object;
  expect(config).toMatchObject({ bootstrap: { dcs: { ttl: 30, retry_timeout: 10, loop_wait: 5 } } });
  expect(config).not.toHaveProperty('bootstrap.dcs.failsafe_mode');
});

test('a conversion carries the dynamic configuration over', () => {
  const config = {
    ttl: 90,
    retry_timeout: 20,
    loop_wait: 7,
    synchronous_mode_strict: true,
    postgresql: { parameters: { work_mem: '8MB' } },
  };
  using member = createConvertingPrimary({ ...config, pause: true });
  expect(member.run('convert-data', 'convert', '17').status).toBe(0);
  expect(JSON.parse(member.etcd['/service/orders-17/config'] ?? '')).toEqual(config);
});

test('a conversion keeps the old version if the dynamic configuration cannot be read', () => {
  using member = createConvertingPrimary(null);
  const { status, said } = member.run('convert-data', 'convert', '17');
  expect([status, said, member.read('major')]).toEqual([1, expect.stringContaining('cannot be read'), '15']);
});

/** A member that undoes its conversion, while the keys of PostgreSQL 17 have this configuration and another member. */
function createUndoingMember(config: object): Member {
  const files = { major: '17', before: '15', converted: 'shut down', '17/global/pg_control': 'shut down' };
  return new Member(files, {
    '/service/orders-17/config': JSON.stringify(config),
    '/service/orders-17/members/pg-2': '{}',
  });
}

test('an undo outwaits the key of a lost member under a long ttl', () => {
  using member = createUndoingMember({ ttl: '75', retry_timeout: 10, loop_wait: 5 });
  // Each sleep lasts 0.2 s, so the key expires after 75 s.
  const [sleeps, key] = [member.path('sleeps'), member.path('../../etcd/service/orders-17/members/pg-2')];
  member.replaceProgram('sleep', `echo >>${sleeps}; [ "$(wc -l <${sleeps})" -lt 375 ] || rm ${key}`);
  expect(member.run('convert-data', 'undo')).toEqual({ status: 0, said: '' });
  expect(member.read('major')).toBe('15');
});

test('an undo refuses a ttl that is no number', () => {
  using member = createUndoingMember({ ttl: 'soon' });
  const { status, said } = member.run('convert-data', 'undo');
  expect([status, said, member.read('major')]).toEqual([1, expect.stringContaining('must be numbers'), '17']);
});
