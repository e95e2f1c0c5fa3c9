import { Member } from './member.js';

/** Fake programs for a whole conversion from 15 to 17, with one index that ICU sorts. */
const programs = `case "$0 $*" in
*pg_is_in_recovery*) echo f ;;
*pg_last_wal_receive_lsn*) echo t ;;
*data_checksums* | *archive_mode*) echo off ;;
*'select datname from'*) echo postgres ;;
*pg_relation_size*) echo 8192 ;;
*/initdb*) mkdir -p "$data/17/global" && echo 'shut down' >"$data/17/global/pg_control" ;;
esac`;

/** The primary of a PostgreSQL 15 cluster with this dynamic configuration, on which `convert-data convert 17` succeeds. */
export function createConvertingPrimary(config: object | null): Member {
  const etcd = {
    '/service/orders/leader': 'pg-1',
    '/service/orders/members/pg-1': '{"pause":true}',
    ...(config && { '/service/orders/config': JSON.stringify(config) }),
  };
  const member = new Member({ major: '15', '15/global/pg_control': 'shut down' }, etcd, programs);
  member.installVersions('15', '17');
  return member;
}
