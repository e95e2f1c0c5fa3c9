import { expect, test } from 'vitest';
import { ReplicaSet } from '../test-support/replica-set.js';
import { mongodb } from './index.js';

const service = {
  'replication.oplogSizeMB': 990,
  'storage.oplogMinRetentionHours': 1.5,
  'operationProfiling.slowOpThresholdMs': 200,
};

/** Starts a member with these settings, and with others in notations that MongoDB reports differently. */
const args = [
  ['--oplogMinRetentionHours', '1.5'],
  ['--slowms', '200'],
  ['--journalCommitInterval', '50'],
  ['--setParameter', 'ttlMonitorEnabled=1'],
  ['--setParameter', 'cursorTimeoutMillis=300000'],
  ['--setParameter', 'logComponentVerbosity={query: {verbosity: 1}}'],
].flat();

test.each(['7.0.34', '8.0.23'] as const)(
  '%s reports what commands have changed on one member',
  async (version) => {
    await using set = await ReplicaSet.create(version);
    const [node, other] = (await set.roles()).secondaries;
    await set.stop(node);
    await set.start(node, version, args);
    await set.settled();
    const read = async (member: string, settings = service): Promise<readonly string[]> => {
      const sources = (mongodb.overrides ?? []).map(async (source) =>
        ((await source.read(set.connection, member, { service: settings, cluster: {} })) ?? []).map(
          ({ setting, value, configured }) => `${source.name}: ${setting} ${configured} → ${String(value)}`,
        ),
      );
      return (await Promise.all(sources)).flat().toSorted();
    };
    expect(await read(node)).toEqual([]);

    await set.run(node, { setParameter: 1, ttlMonitorEnabled: false });
    await set.run(node, { setParameter: 1, cursorTimeoutMillis: 1_000 });
    await set.run(node, { setParameter: 1, journalCommitInterval: 70 });
    await set.run(node, { setParameter: 1, wiredTigerEngineRuntimeConfig: 'cache_size=512M' });
    await set.run(node, { setParameter: 1, logLevel: 1 });
    await set.run(node, { replSetResizeOplog: 1, size: 1_024, minRetentionHours: 3 });
    await set.run(node, { profile: 0, slowms: 20 });
    expect(await read(node)).toEqual([
      'replSetResizeOplog: replication.oplogSizeMB 990 → 1024',
      'replSetResizeOplog: storage.oplogMinRetentionHours 1.5 → 3',
      'setParameter: setParameter.cursorTimeoutMillis 300000 → 1000',
      'setParameter: setParameter.ttlMonitorEnabled 1 → false',
      'setParameter: storage.journal.commitIntervalMs 50 → 70',
      'setParameter: storage.wiredTiger.engineConfig.cacheSizeGB 0.25 → 0.5',
      'the command profile: operationProfiling.slowOpThresholdMs 200 → 20',
    ]);

    // Of an edited definition, only the oplog's size would not take effect.
    expect(await read(other, { ...service, 'replication.oplogSizeMB': 2_048 })).toEqual([
      'replSetResizeOplog: replication.oplogSizeMB 2048 → 990',
    ]);
    await set.stop(other, 'SIGKILL');
    await expect(read(other)).rejects.toThrow();
  },
);
