import { expect, test } from 'vitest';
import { findSettingProblems, parseSettings } from './wanted-settings.js';

test('values are read in the usual notations, and a slot implies its WAL level', () => {
  const given = {
    wal_keep_size: '2 GB',
    track_commit_timestamp: true,
    max_connections: 25,
    work_mem: '64MB',
    autovacuum: false,
    'pg_stat_statements.max': 1_000,
    ttl: 40,
    logicalSlots: { feed: { database: 'shop' }, old: false },
  };
  expect(findSettingProblems(given)).toEqual([]);
  expect(parseSettings(given)).toEqual({
    parameters: {
      wal_level: 'logical',
      wal_keep_size: '2048',
      track_commit_timestamp: 'on',
      max_connections: '25',
      work_mem: '64MB',
      autovacuum: 'off',
      'pg_stat_statements.max': '1000',
    },
    timeouts: { ttl: '40' },
    slots: { feed: { database: 'shop', plugin: 'pgoutput' }, old: false },
  });
  expect(parseSettings({ logicalSlots: { old: false } }).parameters).toEqual({});
});

test.each(
  Object.entries({
    max_connections: 24,
    max_wal_senders: 65_536,
    wal_level: 'minimal',
    wal_keep_size: 8,
    ttl: 19,
    retry_timeout: '10s',
    failsafe_mode: true,
    loop_wait: 10,
    shared_buffers: '1GB',
    synchronous_commit: 'off',
    archive_command: 'true',
    ssl_ciphers: 'TLS_AES_256_GCM_SHA384',
    shared_preload_libraries: 'auto_explain, pg_cron',
    session_preload_libraries: 'auto_explain',
    default_transaction_isolation: 'Serializable',
    log_line_prefix: "%m'\nfsync = off",
    'work mem': 1,
  }),
)('%s: %j is refused', (key, value) => {
  expect(findSettingProblems({ [key]: value })).toMatchObject([{ key }]);
});

test('a TLS file is not advised to move to service.settings, which refuses it too', () => {
  expect(findSettingProblems({ ssl_ca_file: '/etc/ca.pem' })[0]?.message).toMatch(/remove it$/);
});

test('a slot needs a valid name, and the WAL level logical', () => {
  const slot = { database: 'shop' };
  expect(findSettingProblems({ logicalSlots: { 'My-Feed': slot } })).toEqual([
    { key: 'logicalSlots.My-Feed', message: expect.stringContaining('lower-case') as string },
  ]);
  expect(findSettingProblems({ wal_level: 'Replica', logicalSlots: { feed: slot } })).toMatchObject([
    { key: 'wal_level' },
  ]);
});
