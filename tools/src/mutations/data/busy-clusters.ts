import type { DataInvariant } from '../mutation.js';

const health = 'packages/member-probe/src/health';
const tests = `${health}/requery-lagging.test.ts`;
const postgresTests = 'packages/postgres-probe/src/gather/position.test.ts';

/** Invariants of a busy cluster. */
export const busyClusterInvariants: readonly DataInvariant[] = [
  {
    id: 'lag',
    rules: [
      {
        rule: 'members are compared with the leader',
        file: `${health}/consensus.ts`,
        find: 'current?.index ??',
        put: '',
        test: [tests, 'compared with the leader'],
      },
      {
        rule: 'a deposed leader is no standard',
        file: `${health}/consensus.ts`,
        find: '&& view.term === term',
        put: '',
        test: [tests, 'a deposed or unreachable leader'],
      },
      {
        rule: 'standbys are compared with the primary',
        file: 'packages/postgres-probe/src/health/consensus.ts',
        find: 'leader?.database.position ??',
        put: '',
        test: [postgresTests, 'all members are healthy'],
      },
    ],
    callSites: [
      {
        rule: 'a driver queries a member that seems to lag again',
        file: 'packages/member-probe/src/driver/observe.ts',
        find: 'observer.positionOf?.(member.answer) ?? null',
        put: 'null',
        test: [postgresTests, 'are queried again'],
      },
      {
        rule: 'a described service queries it again',
        file: 'packages/described-service/src/observe.ts',
        find: 'position: later.position',
        put: '',
        test: ['packages/described-service/src/observe.test.ts', 'seems to lag'],
      },
    ],
  },
  {
    id: 'snapshot-room',
    rules: [
      {
        rule: "etcd's snapshot never fills the volume",
        file: 'packages/etcd-probe/src/snapshot/stage.ts',
        find: '2 * $(stat',
        put: '0 * $(stat',
        test: ['packages/etcd-probe/src/snapshot/stage.test.ts', 'without room'],
      },
    ],
    callSites: [
      {
        rule: 'the snapshot comes from a follower',
        file: 'packages/etcd-probe/src/driver/driver.ts',
        find: 'await chooseSnapshotSource(context, leader, wanted.atLeast)',
        put: 'leader',
        test: ['packages/etcd-probe/src/driver/snapshot-source.test.ts', 'from a follower'],
      },
    ],
  },
  {
    id: 'host-disk',
    rules: [
      {
        rule: "a heavy load stops before the host's disk is full",
        file: 'packages/rehearsal/src/load/guard-disk.ts',
        find: 'readFreeBytes() >= reserveGiB * 2 ** 30',
        put: 'true',
        test: ['packages/rehearsal/src/load/guard-disk.test.ts', 'before the disk is full'],
      },
    ],
    callSites: [
      {
        rule: "a rehearsal reads the free space of the local cloud's disk",
        file: 'packages/rehearsal/src/rehearse/watching.ts',
        find: '() => readFreeBytes(local)',
        put: '() => Infinity',
        test: ['packages/rehearsal/src/rehearse/watching.test.ts', "if the host's disk is full"],
      },
      {
        rule: 'the copy of a volume leaves a reserve',
        file: 'packages/local-cloud/src/machines/volume-file.ts',
        find: 'bavail * bsize - blocks * 512 < reserveBytes',
        put: 'false',
        test: ['packages/local-cloud/src/machines/volume-file.test.ts', 'is refused before it begins'],
      },
    ],
  },
];
