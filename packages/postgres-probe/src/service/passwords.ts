import { quoteForShell, runOnNode } from '@moult/member-probe/internal';
import {
  type ClusterConnection,
  CommandFailed,
  type LoginResetContext,
  type PasswordRotation,
} from '@moult/service';
import { z } from 'zod';
import { asPostgres } from '../client/as-postgres.js';
import { passwordNames } from '../client/member.js';
import { configPath, editConfigFunction } from './node-files.js';

/** The role with which standbys replicate while the password of `replicator` changes. */
export const secondRole = 'moult_rotation';

const dropIn = '/etc/systemd/system/postgres.service.d/zz-rotation.conf';

/** How long a script waits for a member (s), in addition to two of Patroni's loops. */
const baseWaitSeconds = 40;

/** The live values that bound one loop of Patroni, with its defaults. */
const loopSettings = z.object({
  loop_wait: z.coerce.number().default(10),
  retry_timeout: z.coerce.number().default(10),
});

/** Shell functions. SQL uses peer authentication, which needs no password. `\password` sends only a hash, so no log gets the password. */
const functions = `cd /
config=${configPath}
${editConfigFunction}
sql() { ${asPostgres} psql -XAtq -v ON_ERROR_STOP=1 -h /run/postgres -c "set synchronous_commit = \${commit:-on}" -c "$1"; }
set_password() { said=$(printf '%s\\n' "$2" "$2" | sql "\\\\password $1" 2>&1) || { echo "$said" >&2; return 1; }; }
await() {
  end=$(($(date +%s) + wait_seconds))
  until "$@"; do [ "$(date +%s)" -lt $end ] || { echo "timeout in $*" >&2; return 1; }; sleep 0.5; done
}
is_running() { systemctl is-active -q postgres; }
call_patroni() { curl -s -m 5 -o /dev/null --cacert /run/etcd/secrets/client-ca "$@"; }
# The filter's input is on standard input, because other users can read arguments.
configure() {
  jq -n 'env | { superuser, replication, api, previous }' | edit_config "$1"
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
ExecStartPre=${allowRole}
UNIT
systemctl daemon-reload
[ -e $config ] || exit 0
printf %s "$superuser" >/run/etcd/secrets/${passwordNames.superuser}
printf %s "$api" >/run/etcd/secrets/${passwordNames.api}
${asPostgres} ${allowRole}
configure '.restapi.authentication.password = $given.api | .postgresql.authentication.superuser.password = $given.superuser'
log_in_to_patroni() { echo "user = operator:$api" | call_patroni -f -K - -X POST https://127.0.0.1:8008/reload; }
! is_running || await log_in_to_patroni
systemctl try-restart postgres-indexes`;

/** A script that makes a member replicate as a role. A standby that cannot returns to its previous login. */
const buildSwitchScript = (role: string): string => `[ -e $config ] || exit 0
${role === secondRole ? '' : `printf %s "$replication" >/run/etcd/secrets/${passwordNames.replication}`}
export previous="$(${asPostgres} jq .postgresql.authentication.replication $config)"
configure '.postgresql.authentication.replication += { username: "${role}", password: $given.replication }'
stream_as() {
  [ "$(sql "select not pg_is_in_recovery() or exists (select from pg_stat_wal_receiver where status = 'streaming' and conninfo ~ 'user=$1 ')")" = t ]
}
! is_running || await stream_as ${role} || { configure '.postgresql.authentication.replication = ($given.previous | fromjson)'; exit 1; }`;

/** Rotates the passwords of the superuser, of replication and of Patroni's API. Patroni reloads them, so no member restarts. */
export const passwords: PasswordRotation = {
  names: Object.values(passwordNames),
  check: refuseKeptData,
  change: async ({ reach, running, secrets, next }) => {
    const variables = exportPasswords(next);
    const waitSeconds = await readWaitSeconds(reach, await findPrimary(reach, running));
    const runOnPrimary = async (script: string): Promise<string> =>
      runScript(reach, await findPrimary(reach, running), variables + script, waitSeconds);
    const runInTurn = async (script: string): Promise<void> => {
      for (const node of running) await runScript(reach, node, variables + script, waitSeconds);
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
configure '.restapi.authentication.password = $given.api
  | .postgresql.authentication.superuser.password = $given.superuser
  | .postgresql.authentication.replication.password = $given.replication'
systemctl try-restart postgres-indexes`;

/** Gives Patroni and the roles the stored passwords. The roles are last, so that they are still rejected after an interruption. */
export async function resetPasswords({ reach, secrets, responding }: LoginResetContext): Promise<void> {
  const stored = await secrets.read(Object.values(passwordNames));
  const variables = exportPasswords((name) => stored.get(name) ?? '');
  const primary = await findPrimary(reach, responding);
  const waitSeconds = await readWaitSeconds(reach, primary);
  for (const node of responding) await runScript(reach, node, variables + loadPasswords, waitSeconds);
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
    const versions = await runScript(reach, node, `${asPostgres} ls /var/lib/moult/data/postgres`);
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

/** Reads how long to wait for a member (s). Patroni applies a changed configuration only in its next loop. */
async function readWaitSeconds(reach: ClusterConnection, primary: string): Promise<number> {
  const script = 'curl -sSf -m 30 --cacert /run/etcd/secrets/client-ca https://127.0.0.1:8008/config';
  const live = loopSettings.parse(JSON.parse(await runScript(reach, primary, script)));
  return Math.ceil(baseWaitSeconds + 2 * (live.loop_wait + live.retry_timeout));
}

/** Runs a script, whose deadline allows for its waits, of which it has three at most. */
function runScript(
  reach: ClusterConnection,
  node: string,
  script: string,
  waitSeconds = baseWaitSeconds,
): Promise<string> {
  const text = `wait_seconds=${String(waitSeconds)}\n${functions}\n${script}`;
  return runOnNode(reach, node, text, 4 * waitSeconds * 1_000);
}
