import { quoted, variable } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import { lastLine } from '../machine/last-line.js';
import { describeEnd, succeeded, type Machine } from '../machine/machine.js';
import { workDir } from './work-dir.js';

interface FallbackContext {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly signal?: AbortSignal | undefined;
}

/** The wrapper as it was uploaded. It cannot run from here, because Debian mounts /run with noexec. */
const uploadedWrapper = `${workDir}/apt-wrapper`;

/** The paths of the installed wrappers, which precede /usr/bin on root's PATH. */
const wrappers = '/usr/local/sbin/apt-get /usr/local/sbin/apt';

/**
 * An awk program that prints a sources.list in which Debian 11's entries for `mirror` refer to `archive`. Archived Release files are never
 * renewed, so their expiry date is ignored. Their signatures are still verified.
 */
const rewriteSources = String.raw`/^deb/ {
  for (i = 2; i < NF; i++) {
    if (($i != mirror && $i != mirror "/") || $(i + 1) !~ /^bullseye/) continue
    $i = archive ($(i + 1) == "bullseye-security" ? "/debian-security" : "/debian")
    if (i == 2) $1 = $1 " [check-valid-until=no]"
    else sub(/\[/, "[check-valid-until=no ")
    break
  }
}
{ print }`;

/**
 * Returns a wrapper for apt that replaces a mirror by the archive, and repeats the command, if the mirror has dropped Debian 11. A check
 * before the build would not be enough: mirrors delete some packages while their index still lists them
 * (https://github.com/balena-os/meta-balena/issues/3938). apt's own mirror lists are not used, because Debian 11's apt can hang on them.
 */
function createWrapper(archive: string): string {
  return String.raw`#!/bin/sh
archive=${quoted(archive)}
list=/etc/apt/sources.list
errors=$(mktemp) || exit
trap 'rm -f "$errors"' EXIT
LANGUAGE=en "/usr/bin/$(basename "$0")" "$@" 2>"$errors"
status=$?
cat "$errors" >&2
[ "$status" != 0 ] || exit 0

# Other vendors also have a suite "bullseye", so Debian's mirrors are recognised by their additional suites.
mirrors=$(sed -nE 's,^deb.*\s(https?://\S*[^/ ])/?\s+bullseye-(updates|security|backports)\s.*,\1,p' "$list" | sort -u)
replaced=no
for mirror in $mirrors; do
  # The archive itself is never replaced, which ends the recursion below.
  case $mirror in "$archive"/*) continue ;; esac
  grep -E '^E: .*( 404 | a Release file| is expired)' "$errors" | grep -qF -e "$mirror/" -e "$mirror " || continue
  echo "$mirror no longer serves all of Debian 11; using $archive" >&2
  sources=$(awk -v mirror="$mirror" -v archive="$archive" '${rewriteSources}' "$list") || exit "$status"
  printf '%s\n' "$sources" >"$list" || exit "$status"
  replaced=yes
done
[ "$replaced" = yes ] || exit "$status"
"$0" -q update >&2 && "$0" "$@"
`;
}

/** Makes apt on a Debian 11 machine fall back to Debian's archive of old releases, until {@link removeArchiveFallback} is called. */
export async function installArchiveFallback(machine: Machine, context: FallbackContext): Promise<void> {
  const archive = variable(context.environment, 'MOULT_DEBIAN_ARCHIVE') ?? 'http://archive.debian.org';
  if (!/^https?:\/\/[^\s\\]+$/.test(archive)) {
    throw new BuildRefused(
      'definition',
      `MOULT_DEBIAN_ARCHIVE: "${archive}" is not a URL like http://archive.example.`,
    );
  }
  const content = Buffer.from(createWrapper(archive.replace(/\/+$/, '')));
  await machine.place([{ path: uploadedWrapper, content, mode: 0o600, owner: 'root:root' }], {
    signal: context.signal,
  });
  await runForEachWrapper(machine, `[ -e "$path" ] || install -m 755 ${uploadedWrapper} "$path"`, context);
}

/** Removes the wrappers, if any were installed. Replaced sources stay in the image, because the previous ones no longer work. */
export async function removeArchiveFallback(machine: Machine, context: FallbackContext): Promise<void> {
  await runForEachWrapper(machine, `if cmp -s ${uploadedWrapper} "$path"; then rm "$path"; fi`, context);
}

async function runForEachWrapper(
  machine: Machine,
  command: string,
  { signal }: FallbackContext,
): Promise<void> {
  const script = `set -e; for path in ${wrappers}; do ${command}; done`;
  const outcome = await machine.run(script, { deadlineSeconds: 60, signal });
  if (succeeded(outcome)) return;
  throw new BuildRefused(
    'provisioning',
    `Changing apt's wrappers ${describeEnd(outcome.ended)}; last output: ${lastLine(outcome.tail)}.`,
  );
}
