import { expect, test } from 'vitest';
import { findChangedSettings } from './overrides.js';

// The running values are those of `system_views.settings` in Cassandra 5.0.9, at its start or after a command of nodetool.
test.each([
  ['compaction_throughput', '32MiB/s', '8MiB/s'],
  ['read_request_timeout', '6s', '7000ms'],
  ['write_request_timeout_in_ms', 3_000, '4000'],
  ['hinted_handoff_enabled', true, 'false'],
  ['hinted_handoff_disabled_datacenters', ['a'], '[a, b]'],
  ['default_keyspace_rf', 3, '2'],
])('%s of %j is overridden by %s', (setting, started, value) => {
  expect(findChangedSettings({ [setting]: started }, new Map([[setting, value]]))).toMatchObject([
    { setting, value },
  ]);
});

test.each([
  ['max_hint_window', '4h', '14400000ms'],
  ['column_index_size', '1MiB', '1024KiB'],
  ['inter_dc_stream_throughput_outbound', '20480KiB/s', '20MiB/s'],
  ['counter_cache_save_period', '2h', '7200'],
  ['phi_convict_threshold', 10, '10.0'],
  ['hinted_handoff_disabled_datacenters', ['b', 'a'], '[a, b]'],
  ['disk_access_mode', 'auto', 'standard'],
  ['memtable_flush_writers', 0, '2'],
  ['concurrent_reads', undefined, '32'],
])('%s of %j is not overridden by %s', (setting, started, value) => {
  expect(findChangedSettings({ [setting]: started }, new Map([[setting, value]]))).toEqual([]);
});
