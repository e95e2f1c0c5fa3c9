import { quoteForShell, runOnNode } from '@moult/member-probe';
import {
  type ClusterConnection,
  CommandFailed,
  type LoginResetContext,
  type PasswordRotation,
} from '@moult/service';
import { passwordNames } from '../client/member.js';

/** The role with which standbys replicate while the password of `replicator` changes. */
export const secondRole = 'moult_rotation';

const dropIn = '/etc/systemd/system/postgres.service.d/zz-rotation.conf';

/** The deadline of a script (ms). It exceeds two waits of a minute, each of which spans many of Patroni's loops. */
const scriptMs = 240_000;

/** Shell functions. SQL uses peer authentication, which needs no password. `\password` sends only a hash, so no log gets the password. */
const functions = `cd /
config=/run/postgres/patroni.json
sql() { setsid -w runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -h /run/postgres -c "set synchronous_commit = \${commit:-on}" -c "$1"; }
set_password() { said=$(printf '%s\\n' "$2" "$2" | sql "\\\\password $1" 2>&1) || { echo "$said" >&2; return 1; }; }
await() {
  end=$(($(date +%s) + 60))
  until "$@"; do [ "$(date +%s)" -lt $end ] || { echo "timeout in $*" >&2; return 1; }; sleep 0.5; done
}
is_running() { systemctl is-active -q postgres; }
call_patroni() { curl -s -m 5 -o /dev/null --cacert /run/etcd/secrets/client-ca "$@"; }
configure() {
  cp -p $config $config.new
  jq "$1" $config >$config.new
  mv $config.new $config
  is_running || return 0
  # SIGHUP would end a Patroni that is still starting.
  await call_patroni https://127.0.0.1:8008/liveness
  systemctl kill --kill-who=main -s HUP postgres
}`;

const createRole = `# Commits may be waiting for standbys that have restarted since an interruption, and that this role lets in again.
commit=local
[ -n "$(sql "select to_regrole('${secondRole}')")" ] || sql 'create role ${secondRole} login replication'
set_password ${secondRole} "$replication"
set_password postgres "$superuser"`;

const allowRole = `/bin/sed -i "s/replication replicator all/replication replicator,${secondRole} all/" $config`;

/** Loads the passwords that replication does not need. The drop-in keeps the second role in pg_hba.conf if the member restarts. */
const prepareNode = `mkdir -p "$(dirname ${dropIn})"
cat >${dropIn} <<UNIT
[Service]
ExecStartPre=+${allowRole}
UNIT
systemctl daemon-reload
[ -e $config ] || exit 0
printf %s "$superuser" >/run/etcd/secrets/${passwordNames.superuser}
printf %s "$api" >/run/etcd/secrets/${passwordNames.api}
${allowRole}
configure '.restapi.authentication.password = env.api | .postgresql.authentication.superuser.password = env.superuser'
log_in_to_patroni() { echo "user = operator:$api" | call_patroni -f -K - -X POST https://127.0.0.1:8008/reload; }
! is_running || await log_in_to_patroni
systemctl try-restart postgres-indexes`;

/** A script that makes a member replicate as a role. A standby that cannot returns to its previous login. */
const buildSwitchScript = (role: string): string => `[ -e $config ] || exit 0
${role === secondRole ? '' : `printf %s "$replication" >/run/etcd/secrets/${passwordNames.replication}`}
export previous="$(jq .postgresql.authentication.replication $config)"
configure '.postgresql.authentication.replication += { username: "${role}", password: env.replication }'
stream_as() {
  [ "$(sql "select not pg_is_in_recovery() or exists (select from pg_stat_wal_receiver where status = 'streaming' and conninfo ~ 'user=$1 ')")" = t ]
}
! is_running || await stream_as ${role} || { configure '.postgresql.authentication.replication = (env.previous | fromjson)'; exit 1; }`;

/** Rotates the passwords of the superuser, of replication and of Patroni's API. Patroni reloads them, so no member restarts. */
export const passwords: PasswordRotation = {
  names: Object.values(passwordNames),
  check: refuseKeptData,
  change: async ({ reach, running, secrets, next }) => {
    const variables = exportPasswords(next);
    const runOnPrimary = async (script: string): Promise<string> =>
      runScript(reach, await findPrimary(reach, running), variables + script);
    const runInTurn = async (script: string): Promise<void> => {
      for (const node of running) await runScript(reach, node, variables + script);
    };
    const store = (name: string): Promise<void> => secrets.replace(name, next(name));
    await runOnPrimary(createRole);
    await store(passwordNames.superuser);
    await store(passwordNames.api);
    await runInTurn(prepareNode);
    // Safety rule: no standby uses `replicator` while its password changes, because commits wait for one that cannot reconnect.
    await runInTurn(buildSwitchScript(secondRole));
    // The superuser's password is set again, because a failover could have lost the local commit.
    await runOnPrimary('set_password postgres "$superuser"\nset_password replicator "$replication"');
    await store(passwordNames.replication);
    await runInTurn(buildSwitchScript('replicator'));
    await runOnPrimary(`sql 'drop role if exists ${secondRole}'`);
    await runInTurn(`rm -f ${dropIn}\nsystemctl daemon-reload`);
  },
};

const resetRoles = `# Commits may be waiting for standbys that cannot log in.
commit=local
set_password postgres "$superuser"
set_password replicator "$replication"
sql "alter role postgres valid until 'infinity'; alter role replicator valid until 'infinity'"`;

/** A node has other passwords than the stored ones if a parameter was overwritten after its start. */
const loadPasswords = `${Object.entries(passwordNames)
  .map(([key, name]) => `printf %s "$${key}" >/run/etcd/secrets/${name}`)
  .join('\n')}
configure '.restapi.authentication.password = env.api
  | .postgresql.authentication.superuser.password = env.superuser
  | .postgresql.authentication.replication.password = env.replication'
systemctl try-restart postgres-indexes`;

/** Gives Patroni and the roles the stored passwords. The roles are last, so that they are still rejected after an interruption. */
export async function resetPasswords({ reach, secrets, responding }: LoginResetContext): Promise<void> {
  const stored = await secrets.read(Object.values(passwordNames));
  const variables = exportPasswords((name) => stored.get(name) ?? '');
  const primary = await findPrimary(reach, responding);
  for (const node of responding) await runScript(reach, node, variables + loadPasswords);
  await runScript(reach, primary, variables + resetRoles);
}

/** Builds the lines of a script that set `$superuser`, `$replication` and `$api`. */
function exportPasswords(read: (name: string) => string): string {
  return Object.entries(passwordNames)
    .map(([key, name]) => `export ${key}=${quoteForShell(read(name))}\n`)
    .join('');
}

/** Safety rule: passwords do not change while a major upgrade can be rolled back, because the kept data has the old ones. */
async function refuseKeptData(reach: ClusterConnection): Promise<void> {
  for (const node of reach.nodes) {
    const versions = await runScript(reach, node, 'ls /var/lib/moult/data/postgres');
    if (versions.split('\n').filter((name) => /^\d+$/.test(name)).length < 2) continue;
    const because = `${node} keeps the data from before a major upgrade, which would refuse new passwords after a rollback. To give up that rollback, run "sudo /usr/lib/moult/convert-data forget" on every node.`;
    throw CommandFailed.of('not-supported', 4, because);
  }
}

async function findPrimary(reach: ClusterConnection, nodes: readonly string[]): Promise<string> {
  for (const node of nodes)
    if ((await runScript(reach, node, "sql 'select pg_is_in_recovery()' || true")) === 'f') return node;
  throw new Error('no member is the primary');
}

function runScript(reach: ClusterConnection, node: string, script: string): Promise<string> {
  return runOnNode(reach, node, `${functions}\n${script}`, scriptMs);
}
