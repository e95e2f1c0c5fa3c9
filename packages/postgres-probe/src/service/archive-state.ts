import { quoteForShell } from '@moult/member-probe/internal';
import { type ArchiveSupport, tryParseJson } from '@moult/service';
import { z } from 'zod';
import { runAsPostgres } from './recovered-copy.js';

type ArchiveMonitor = NonNullable<ArchiveSupport['monitor']>;

const epoch = (time: string): string => `floor(extract(epoch from ${time}))`;

/** Returns no row on a standby. The stanza is named as in the image's script `archive`. */
const stateQuery = `select json_build_object(
  'at', ${epoch('now()')},
  'stanza', (select system_identifier from pg_control_system()) || '-' || trim(chr(10) from coalesce(pg_read_file('moult-history', 0, 200, true), 'first')),
  'isEnabled', current_setting('archive_mode') <> 'off' and current_setting('archive_command') like '/usr/lib/moult/archive push %',
  'failedFile', case when last_failed_time > coalesce(last_archived_time, '-infinity') then last_failed_wal end,
  'lastArchivedAt', ${epoch('last_archived_time')},
  'backlog', (select json_build_object('files', count(*), 'since', ${epoch('min(modification)')})
    from pg_ls_archive_statusdir() where name like '%.ready'),
  'backupFailure', pg_read_file('/run/postgres-archive/work/problem', 0, 500, true))
from pg_stat_archiver where not pg_is_in_recovery()`;

/** Prints three lines: the primary's state, the base backups, and the ranges. A line is empty if S3 has failed, or the image is too old. */
const script = `state=$(timeout 10 psql -XAtq -h /run/postgres -d postgres -c ${quoteForShell(stateQuery)})
[ -n "$state" ] || exit 0
printf '%s\\n' "$state"
archive=/usr/lib/moult/archive
info=$(timeout 20 $archive info --output=json) || exit 0
printf %s "$info" | jq -c 'map({ name, code: .status.code, ends: [.backup[].timestamp.stop] })'
[ ! -x $archive-wal ] || timeout 60 $archive ranges || echo failed`;

const seconds = z.number().transform((value) => value * 1_000);

const stateSchema = z.object({
  at: seconds,
  stanza: z.string(),
  isEnabled: z.boolean(),
  failedFile: z.string().nullable(),
  lastArchivedAt: seconds.nullable(),
  backlog: z.object({ files: z.int(), since: seconds.nullable() }),
  backupFailure: z.string().nullable(),
});

/** pgBackRest's `info` succeeds for an archive that it cannot read, and reports the status 99. */
const stanzasSchema = z.array(
  z.object({ name: z.string(), code: z.int().refine((code) => code !== 99), ends: z.array(seconds) }),
);

const coverageSchema = z.object({
  ranges: z.array(z.object({ from: seconds, to: seconds })),
  hole: z.object({ file: z.string(), since: seconds }).nullable(),
});

/** Reads the state of the WAL archive on the primary. It also works on older images, which cannot list the ranges. */
export const archiveMonitor: ArchiveMonitor = {
  script: runAsPostgres(script),
  parse: (output) => {
    const [first = '', second = '', third = ''] = output.split('\n');
    if (first === '') return null;
    const { stanza, ...state } = stateSchema.parse(tryParseJson(first));
    const stanzas = stanzasSchema.safeParse(tryParseJson(second)).data;
    if (stanzas === undefined) return { ...state, baseBackupAt: 'unreadable', coverage: 'unreadable' };
    const baseBackupAt = stanzas.find(({ name }) => name === stanza)?.ends.at(-1) ?? null;
    if (third === '') return { ...state, baseBackupAt, coverage: 'unsupported' };
    const coverage = coverageSchema.safeParse(tryParseJson(third)).data ?? 'unreadable';
    return { ...state, baseBackupAt, coverage };
  },
};
