import { readVersion } from '@moult/member-probe';
import { snapshotInMemory } from '@moult/member-probe/internal';
import type { BackupSupport, LoadInput, RestoreContext } from '@moult/service';
import { listGrants } from '../access/grants.js';
import { admit } from '../access/issue.js';
import { ensureOperatorLogin } from '../access/operator-login.js';
import { openFirstReachableTransport, connectToEtcd } from '../access/reach.js';
import { resetRootPassword } from '../access/reset-root-password.js';
import { etcdAuth } from '../client/auth.js';
import { isWrongPassword, newLogin } from '../client/login.js';
import { operatorSecretNames } from '../secrets/access-authority.js';
import { credentialsOf, passwordSecrets } from '../secrets/passwords.js';
import { downloadSnapshot } from '../snapshot/download.js';
import { inspectSnapshot } from '../snapshot/inspect.js';
import { clearAlarms } from './alarms.js';
import { readPosition } from './recovery.js';

const { rootPassword, operatorPassword } = operatorSecretNames;

/** The size limit of `save`, which holds the snapshot in memory. */
const maxBytes = 3 * 1024 ** 3;

/**
 * The most writes per millisecond that a restore allows for. It raises etcd's revision to this multiple of the Unix time, so that revisions
 * keep increasing and clients' caches do not go stale. The source's age alone is not enough, because a member may have been far behind, or
 * another restore may have raised the revision since: https://etcd.io/docs/v3.5/op-guide/recovery/
 */
const revisionsPerMs = 100;

const databaseFile = 'etcd/member/snap/db';

const isGrant = (name: string): boolean => name.startsWith(operatorSecretNames.application(''));

/** Backups of etcd. A restore creates new members from the snapshot. */
export const etcdBackup: BackupSupport = {
  method: 'snapshot',
  // An upgrade's rules for patch levels concern mixed clusters and old member lists, and a restore has neither.
  opensOlder: ({ serviceVersion }, version) => {
    const [old, next] = [readVersion(serviceVersion), readVersion(version)];
    return old !== null && next?.major === old.major && next.minor === old.minor + 1;
  },
  passwords: passwordSecrets,
  save: async (connection, node) => {
    const member = await connectToEtcd(connection, node);
    return snapshotInMemory((sink) => member.receiveSnapshot(sink, { maxBytes }), inspectSnapshot);
  },
  download: async (connection, node, folder) =>
    downloadSnapshot(await connectToEtcd(connection, node), folder),
  requiresLogin: async ({ operators }) => (await operators.list()).includes(rootPassword),
  secrets: async ({ operators }) =>
    operators.read(
      (await operators.list()).filter((name) => passwordSecrets.includes(name) || isGrant(name)),
    ),
  loader: { kind: 'offline', directory: 'etcd', script: etcdLoadScript },
  readPosition,
  // A member's database file is a snapshot without a checksum: https://etcd.io/docs/v3.5/op-guide/recovery/
  fromVolume: {
    verify: (source) =>
      `${refuseLink(`${source}/${databaseFile}`)}
[ -s ${source}/${databaseFile} ] || { echo 'the snapshot has no database of etcd' >&2; exit 1; }`,
    loader: {
      kind: 'offline',
      directory: 'etcd',
      script: (input) =>
        etcdLoadScript({ ...input, source: `${input.source}/${databaseFile}` }, '--skip-hash-check'),
    },
  },
  repairLogins: async (context) => {
    await repairLogins(context);
    await clearAlarms(context.reach);
  },
};

/** Safety rule: root reads this file, so no link that the user `etcd` has left in a volume's snapshot may lead elsewhere. */
function refuseLink(path: string): string {
  return `[ "$(realpath -m ${path})" = "$(realpath -ms ${path})" ] || { echo 'a link leads to the database of etcd in the snapshot' >&2; exit 1; }`;
}

/**
 * A script that restores a member from a snapshot. The new cluster token shuts out old members. etcd 3.4 has neither etcdutl nor
 * `--bump-revision`.
 */
export function etcdLoadScript(
  { cluster: { nodes }, node, restore, ageMs, nowMs = 0, volume, source }: LoadInput,
  flags = '',
): string {
  const peers = new Map(nodes.map(({ name, serviceAddress }) => [name, `https://${serviceAddress}:2380`]));
  const least = String(Math.ceil(Math.max(ageMs, 1_000)) * revisionsPerMs);
  return `${refuseLink(source)}
tool=/usr/local/bin/etcdutl
[ -x "$tool" ] || tool=/usr/local/bin/etcdctl
bump=
if "$tool" snapshot restore --help 2>&1 | grep -q -e --bump-revision; then
  status=$("$tool" snapshot status ${source} -w json)
  revision=$(printf %s "$status" | sed -n 's/.*"revision":\\([0-9]*\\).*/\\1/p')
  gap=$((${String(nowMs * revisionsPerMs)} - $revision))
  bump="--bump-revision $((gap > ${least} ? gap : ${least})) --mark-compacted"
fi
rm -rf ${volume}/etcd.restored
"$tool" snapshot restore ${source} ${flags} $bump --data-dir ${volume}/etcd.restored --name ${node} \\
  --initial-cluster ${[...peers].map(([name, url]) => `${name}=${url}`).join(',')} \\
  --initial-advertise-peer-urls ${peers.get(node) ?? ''} --initial-cluster-token ${restore}
chown -R etcd: ${volume}/etcd.restored
mv -T ${volume}/etcd.restored ${volume}/etcd
`;
}

/** Changes the restored data's passwords to the stored ones, so that a rotated password does not become valid again. */
async function repairLogins({ reach, secrets, operators, saved }: RestoreContext): Promise<void> {
  const before = credentialsOf('root', saved);
  if (before === null) return;
  const stored = await operators.read(
    (await operators.list()).filter((one) => passwordSecrets.includes(one)),
  );
  const root = { name: 'root', password: stored.get(rootPassword) ?? '' };
  const transport = await openFirstReachableTransport(reach);
  const auth = etcdAuth(transport, { login: newLogin(root) });
  await auth
    .rolesOf(root.name)
    .catch(() => etcdAuth(transport, { login: newLogin(before) }).changePassword(root))
    .catch((error: unknown) => {
      if (!isWrongPassword(error)) throw error;
      // The data has a password that was set outside Moult.
      return resetRootPassword({ reach, secrets, operators });
    });
  const password = stored.get(operatorPassword);
  if (password !== undefined && saved.has(operatorPassword) && (await auth.hasUser('operator')))
    await auth.changePassword({ name: 'operator', password });
  await ensureOperatorLogin(auth, operators);
  for (const grant of await listGrants(operators)) await admit(auth, grant);
}
