import { Member } from './member.js';

/** Fake programs for a whole conversion from 15 to 17, with one index that ICU sorts. */
const programs = `case "$0 $*" in
*pg_is_in_recovery*) echo f ;;
*pg_last_wal_receive_lsn* | *pg_last_wal_replay_lsn*) echo t ;;
*'-f - '*) cat >>"$data/../sent" ;;
*data_checksums* | *archive_mode*) echo off ;;
*'select datname from'*) echo postgres ;;
*pg_relation_size*) echo 8192 ;;
*/initdb*) mkdir -p "$data/17/global" "$data/17/pg_wal" && echo 'shut down' >"$data/17/global/pg_control" ;;
esac`;

/**
 * The primary of a PostgreSQL 15 cluster with this dynamic configuration, on which `convert-data convert 17` succeeds. `fault` is shell code
 * that runs before each of PostgreSQL's programs.
 */
export function createConvertingPrimary(config: object | null, fault = ''): Member {
  const etcd = {
    '/service/orders/leader': 'pg-1',
    '/service/orders/sync': '{"leader":"pg-1","sync_standby":"pg-2"}',
    '/service/orders/members/pg-1': '{"pause":true}',
    ...(config && { '/service/orders/config': JSON.stringify(config) }),
  };
  const member = new Member(
    { major: '15', '15/global/pg_control': 'shut down' },
    etcd,
    `${fault}\n${programs}`,
  );
  member.installVersions('15', '17');
  return member;
}
