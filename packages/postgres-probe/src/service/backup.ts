import { etcdLoadScript } from '@moult/etcd-probe/internal';
import { quoteForShell } from '@moult/member-probe/internal';
import type { ArchiveSupport, BackupSupport, LoadInput } from '@moult/service';
import { asPostgres, asPostgresInPlace } from '../client/as-postgres.js';
import { resolveDatabaseAccess, passwordNames } from '../client/member.js';
import { runInSession } from '../client/session.js';
import { archiveMonitor } from './archive-state.js';
import { buildDisableStatement } from './application-roles.js';
import { buildDisableScript, buildRecordRemoval, describeDisabledAutomation } from './automation.js';
import { secondRole } from './passwords.js';
import { buildCheckScript, runAsPostgres, singleUserSettings } from './recovered-copy.js';
import { readPosition } from './recovery.js';
import {
  allowPromotion,
  dropDeclaredSlots,
  keepArchivingOff,
  removeForeignMembers,
  restoredMembers,
} from './restored-members.js';

/** The deadline for the checkpoint before a volume snapshot (ms). With a large cache it can take minutes. */
const flushMs = 600_000;

/**
 * A shell expression for the backup's major version, or `invalid`. Safety rule: postgres has written the snapshot's files, so root reads
 * only regular ones, and accepts only a number. It cannot read them as postgres, whose user ID may differ between images.
 */
const readMajor = (source: string): string =>
  `$(for name in major '[1-9][0-9]/PG_VERSION'; do find ${source}/postgres -maxdepth 2 -type f -path "${source}/postgres/$name" -exec head -c 8 {} ';'; done | sed -n 1p | grep -ax '[1-9][0-9]' || echo invalid)`;

/** Shell code that sets `major` to the backup's major version, and `programs` to that version's binary folder in the image. */
const findMajor = (source: string): string =>
  `major=${readMajor(source)}
programs=/usr/lib/postgresql/$major/bin`;

const parseMajor = (version: string): string => version.split('.')[0] ?? version;

const archive: ArchiveSupport = {
  findConflict: (version, settings, debian) => {
    const own = settings.find((name) => /^archive_(mode|command|library)$/i.test(name));
    if (own !== undefined) return `sets ${own} itself: remove that from service.settings`;
    return debian === 12 && parseMajor(version) !== '15'
      ? "needs image.debian 13, because Debian 12's pgBackRest supports only PostgreSQL 15"
      : null;
  },
  flushScript: `${asPostgresInPlace} timeout 120 /usr/lib/moult/archive flush`,
  buildRecoveryScript: ({ folder, time, serviceVersion, source }) => {
    const words = [time, parseMajor(serviceVersion), ...(source ? [source.bucket, source.environment] : [])];
    return `/usr/lib/moult/archive recover ${folder} ${words.map(quoteForShell).join(' ')}`;
  },
  buildCheckScript: ({ folder, time, serviceVersion }) =>
    buildCheckScript(folder, time, parseMajor(serviceVersion)),
  isFollowerScript: `[ "$(${asPostgres} timeout 10 psql -XAtq -h /run/postgres -c 'select pg_is_in_recovery()' 2>/dev/null)" = t ]`,
  copyProgram: '/usr/lib/moult/archive-wal',
  monitor: archiveMonitor,
  // The recovered data is moved last, so that a repeated load finds it in one of the two places, and need not recover it again.
  buildLoadScript: (
    input,
    { folder, serviceVersion },
    hasFolder,
  ) => `${hasFolder ? `[ -d ${folder}/data ] || exit 0` : ''}
rm -rf ${input.volume}/postgres
major=${parseMajor(serviceVersion)}
programs=/usr/lib/postgresql/$major/bin
${buildStateScript(input)}
chown -R postgres: ${input.volume}/postgres
${hasFolder ? seedScript(input, `${folder}/data`) : ''}`,
};

/** Backups of PostgreSQL as snapshots of the primary's volume. One member starts from the copy, and Patroni clones the others from it. */
export const postgresBackup: BackupSupport = {
  method: 'volume',
  series: parseMajor,
  archive,
  // A checkpoint flushes asynchronous commits too, and shortens the recovery.
  flush: async (connection, node) => {
    const options = { asked: { member: node, question: 'PostgreSQL, checkpoint' }, deadlineMs: flushMs };
    await runInSession(await resolveDatabaseAccess(connection, node), options, ({ query }) =>
      query('checkpoint'),
    );
  },
  verify: (source) => `${findMajor(source)}
for file in ${source}/postgres/"$major"/global/pg_control ${source}/etcd/member/snap/db; do
  [ -f "$file" ] && [ "$(realpath "$file")" = "$file" ] || { echo "the snapshot has no regular file $file" >&2; exit 1; }
done
[ -x "$programs/pg_controldata" ] || { echo "the image has no PostgreSQL $major" >&2; exit 1; }
control=$(LC_ALL=C "$programs/pg_controldata" ${source}/postgres/"$major" 2>&1) || { echo "$control" >&2; exit 1; }
case $control in *WARNING* | *warning*) echo 'the control file of PostgreSQL is damaged' >&2; exit 1 ;; esac
[ -s ${source}/etcd/member/snap/db ] || { echo 'the snapshot has no data of Patroni' >&2; exit 1; }`,
  requiresLogin: () => Promise.resolve(true),
  secrets: () => Promise.resolve(new Map()),
  loader: {
    kind: 'offline',
    directory: 'postgres',
    clonesLeader: true,
    selectData: (input) =>
      isSeed(input) ? `${input.source}/postgres/"${readMajor(input.source)}"` : undefined,
    script: loadScript,
  },
  readPosition,
  memberStore: {
    startScript: 'systemctl start etcd.service',
    removeForeignMembers: ({ reach, description }) =>
      removeForeignMembers(restoredMembers(reach), description.nodes),
  },
  describeCopy: ({ reach }) => describeDisabledAutomation(restoredMembers(reach)),
  afterRestore:
    'The restored data needs a new WAL archive. With pointInTimeRecovery it has one, and a base backup follows; an archive_command of your own is off now.',
  repairLogins: async ({ reach, isCopy = false }) => {
    await allowPromotion(restoredMembers(reach));
    if (isCopy) await dropDeclaredSlots(restoredMembers(reach));
    await keepArchivingOff(restoredMembers(reach));
  },
};

/** Whether this node starts from the backup, and the others from it. A survivor keeps its data until another node has recovered a copy. */
function isSeed({ node, origin, survivor, cluster }: LoadInput): boolean {
  const nodes = cluster.nodes.filter(({ name }) => name !== survivor);
  return node === (nodes.find(({ name }) => name === origin) ?? nodes[0])?.name;
}

/**
 * The script that loads a backup on one node. It restores Patroni's state too, which holds the cluster's settings and keeps the empty
 * members from creating a new database.
 */
function loadScript(input: LoadInput): string {
  const { source, volume } = input;
  const copy = `${volume}/postgres/restored`;
  return `${findMajor(source)}
${buildStateScript({ ...input, source: `${source}/etcd/member/snap/db` })}
${isSeed(input) ? `mv -T ${volume}/postgres.restored ${copy}` : ''}
chown -hR postgres: ${volume}/postgres
${isSeed(input) ? seedScript(input, copy) : ''}`;
}

/** The script that loads Patroni's state from `source`, and records the major version in a new folder, which root still owns. */
function buildStateScript(input: LoadInput): string {
  const { volume } = input;
  return `rm -rf ${volume}/etcd
${etcdLoadScript(input, '--skip-hash-check')}
mkdir -m 700 ${volume}/postgres
echo "$major" >${volume}/postgres/major`;
}

/**
 * The script that prepares the first member from a copy that postgres owns. It recovers the data in single-user mode and sets this
 * cluster's passwords, so that the backup's are never valid here, and disables the revoked logins. Safety rule: the restored WAL files have the same names as the original
 * cluster's, so it starts a new history in Moult's archive, and turns any other archiving off.
 */
function seedScript(
  { volume, restore, hasArchive = false, isCopy = false, revokedLogins = [] }: LoadInput,
  copy: string,
): string {
  const { superuser, replication } = passwordNames;
  const prepare = `copy=$1 programs=$2 major=$3
grep -qsx ${restore} "$copy/moult-history" || ${buildRecordRemoval()}
echo ${restore} >"$copy/moult-history"
rm -f "$copy/postmaster.pid"
# A standby's data needs archive recovery, because crash recovery would ignore a timeline that its control file does not name yet.
[ ! -e "$copy/standby.signal" ] || mv "$copy/standby.signal" "$copy/recovery.signal"
if ${String(hasArchive)}; then
  sed -i '/^archive_/d' "$copy/postgresql.auto.conf"
elif [ "$("$programs/postgres" -D "$copy" -C archive_mode)" != off ]; then
  echo "archive_mode = 'off'" >>"$copy/postgresql.auto.conf"
fi
rm -f "$copy"/pg_wal/archive_status/*.ready
"$programs/postgres" --single -D "$copy" ${singleUserSettings} postgres >/dev/null
${isCopy ? buildDisableScript() : ''}
sync -f "$copy"
mv -T "$copy" ${volume}/postgres/"$major"`;
  const disable =
    revokedLogins.length === 0
      ? ''
      : ` printf '%s\\n' ${quoteForShell(buildDisableStatement(revokedLogins))};`;
  return `secrets=$(mktemp -d /run/moult-secrets.XXXXXX)
trap 'rm -rf "$secrets"' EXIT
/usr/lib/moult/secrets "$secrets" root ${superuser} ${replication}
password() { printf "alter role %s password '%s'\\n" "$1" "$(sed "s/'/''/g" "$secrets/$2")"; }
{ password postgres ${superuser}; password replicator ${replication}; echo 'drop role if exists ${secondRole}';${disable} } |
  ${runAsPostgres(prepare, copy, '"$programs"', '"$major"')}`;
}
