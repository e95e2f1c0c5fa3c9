import { reasonOf } from '@moult/member-probe/internal';
import type { ObservedService, UnsafeSetting } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, ScriptResult } from '@moult/service';
import { memberOf } from '../client/connect.js';
import { dataDirectories, readSettings } from '../client/facts.js';

type Settings = ReadonlyMap<string, string>;

/** The key in an observation's `facts` whose value lists the nodes with SSTables of an older format, separated by commas. */
export const oldFilesFact = 'nodesWithOldSSTables';

/** Whether a version is 5.0 in the storage compatibility mode `NONE`. */
function isLastStage(version: string): boolean {
  return /^5\.0\.\d+$/.test(version);
}

/** A shell function that searches the given directories and prints one live SSTable in a format older than Cassandra 5.0's `oa` and `da`. */
export const oldFile: string = String.raw`old_file() {
  find -H "$@" -ignore_readdir_race -mindepth 3 \( -name snapshots -o -name backups \) -prune -o -name '[mn][a-z]-*-Data.db' -print -quit
}`;

/** Runs a script on a node, with directories from its member's settings as the arguments. */
export async function runOnDirectories(
  connection: ClusterConnection,
  node: string,
  script: { readonly text: string; readonly directories: (settings: Settings) => readonly string[] },
): Promise<ScriptResult> {
  if (connection.run === undefined) throw new Error('the connection cannot run scripts');
  const directories = script.directories(await readSettings(memberOf(connection, node)));
  const relative = directories.find((one) => !one.startsWith('/'));
  if (relative !== undefined) throw new Error(`the directory "${relative}" is not an absolute path`);
  return connection.run(node, { text: script.text, arguments: directories, deadlineMs: 20_000 });
}

/**
 * A script that prints why an upgrade could not preserve the Cassandra directories in its arguments. An upgrade preserves only the parent
 * of the first one, which `adopt` records as the data directory, and makes the service's user its owner.
 */
export const layoutScript: string = String.raw`set -eu
home=$(dirname "$(readlink -f "$1")")
if [ "$home" = / ] || { ! mountpoint -q "$home" && [ "$(stat -c %u "$home")" != "$(stat -Lc %u "$1")" ]; }; then
  echo "$1 is in $home, which does not belong to Cassandra alone"
  exit 0
fi
for one; do
  case $(readlink -f "$one")/ in
    "$home"/*) [ "$(stat -Lc %d "$one")" = "$(stat -c %d "$home")" ] || echo "$one is on another file system than $home" ;;
    *) echo "$one is outside $home" ;;
  esac
done`;

function durableDirectories(settings: Settings): readonly string[] {
  const cdc = settings.get('cdc_enabled') === 'true' ? ['cdc_raw_directory'] : [];
  const others = ['commitlog_directory', 'hints_directory', ...cdc].map((name) => settings.get(name) ?? '');
  return [...dataDirectories(settings), ...others];
}

/**
 * Reports Cassandra directories that an upgrade would not preserve. Safety rule: a commit log or hints on the root volume would be lost
 * when the instance is replaced.
 */
async function findLayoutProblems(
  connection: ClusterConnection,
  node: string,
): Promise<readonly UnsafeSetting[]> {
  const problems = await runOnDirectories(connection, node, {
    text: layoutScript,
    directories: durableDirectories,
  }).then(
    ({ code, stdout, stderr }) => (code === 0 ? stdout.split('\n').filter(Boolean) : [stderr.trim()]),
    (error: unknown) => [reasonOf(error)],
  );
  return problems.map((problem) => ({
    node,
    setting: 'the layout of the directories',
    value: 'unsupported',
    because: `${problem}; data, commit log and hints must share one folder on one volume`,
    by: 'image',
    endangers: 'replacement',
  }));
}

/** Whether a node has SSTables of an older format. A failed search counts as yes. */
function hasOldFiles(connection: ClusterConnection, node: string): Promise<boolean> {
  return runOnDirectories(connection, node, {
    text: `${oldFile}\nold_file "$@"`,
    directories: dataDirectories,
  }).then(
    ({ code, stdout }) => code !== 0 || stdout !== '',
    () => true,
  );
}

/** Adds the findings on the members' disks. They are too slow for the frequent health polling during an upgrade. */
export async function inspectFiles(
  connection: ClusterConnection,
  seen: ObservedService,
): Promise<ObservedService> {
  const answered = seen.members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' ? { node, version: answer.version } : [],
  );
  const inspections = answered.map(async ({ node, version }) => ({
    unsafe: connection.adopted === undefined ? [] : await findLayoutProblems(connection, node),
    old: isLastStage(version) && (await hasOldFiles(connection, node)) ? [node] : [],
  }));
  const found = await Promise.all(inspections);
  const old = found.flatMap((one) => one.old);
  return {
    ...seen,
    unsafe: [...seen.unsafe, ...found.flatMap((one) => one.unsafe)],
    ...(old.length === 0 ? {} : { facts: { ...seen.facts, [oldFilesFact]: old.join(', ') } }),
  };
}
