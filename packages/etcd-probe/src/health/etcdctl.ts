/**
 * How an operator runs `etcdctl` with full rights. `connect`: through that command, for an etcd cluster that Moult has created. `node`: with
 * a node's certificate, for an etcd that serves another service and has no authentication. `plain`: with the operator's own settings.
 */
export type EtcdctlAccess = 'connect' | 'node' | 'plain';

/** The variable of `connect` with the path of a shell script that switches `etcdctl` to the user `root`. */
export const rootLoginVariable = 'MOULT_ETCD_ROOT_LOGIN';

/** Commands for `sh` that give the following `etcdctl` commands full rights. */
export const logins: Readonly<Record<EtcdctlAccess, string>> = {
  connect: `. "$${rootLoginVariable}"; `,
  node: 'cd /run/etcd/secrets; set -- server-*; export ETCDCTL_CACERT=client-ca ETCDCTL_CERT=$1 ETCDCTL_KEY=$1; ',
  plain: '',
};

/** The default of 5 s is too short for a database near its quota. */
const timeout = '--command-timeout 10m';

/** The command reads the revision itself, so that the advice stays valid while clients write. */
const compact = `etcdctl compact --physical ${timeout} $(etcdctl get / -w fields | grep -m 1 Revision | tr -dc 0-9)`;

/** A sentence with the command that discards the history. It has no full stop, because it ends with the command. Pure. */
export function adviseCompaction(access: EtcdctlAccess): string {
  return `To discard the history now, ${describeRun(access, compact)}`;
}

/** A sentence with the command that shrinks the database file. It has no full stop, because it ends with the command. Pure. */
export function adviseShrinking(access: EtcdctlAccess): string {
  // `connect` lists every member as an endpoint, and has no route to the addresses that --cluster would use.
  const defrag = `etcdctl defrag ${timeout}${access === 'connect' ? '' : ' --cluster'}`;
  return `To discard the history and defragment, which blocks one member at a time, ${describeRun(access, `${compact}; ${defrag}`)}`;
}

/** A sentence with the command that changes a password of `root` that only the operator knows. It ends with the command. Pure. */
export function advisePasswordChange(): string {
  return `To change it, enter the new password twice and then the old one when you ${describeRun('node', 'etcdctl --user root user passwd root')}`;
}

function describeRun(access: EtcdctlAccess, script: string): string {
  const line = `${logins[access]}${script}`;
  switch (access) {
    case 'connect':
      return `run with the variables of connect: sh -c '${line}'`;
    case 'node':
      return `run on any node: sudo sh -c '${line}'`;
    case 'plain':
      return `run: ${line}`;
  }
}
