import { type UploadedFile, variable } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import { lastLine } from '../machine/last-line.js';
import { describeEnd, succeeded, type Machine } from '../machine/machine.js';
import { installArchiveFallback } from './archive-fallback.js';
import { aptCaSetting, authorityFiles, authorityVariables, mergeCaBundles } from './authorities.js';
import { rootOnly, type Provisioning } from './provision.js';
import { workDir } from './work-dir.js';

/** How long to wait for the base image's first boot, which may install a month of security updates on a small instance. */
const firstBootSeconds = 900;

/**
 * A script that waits for the base image's first boot to finish. SSH is available much earlier, while cloud-init still writes apt's sources
 * and unattended upgrades hold its locks. A running upgrade may finish, since aborting it would break the system, but no new one starts.
 * Tests override `root`.
 */
export const firstBootScript = (root = ''): string => `set -u
if command -v cloud-init >/dev/null; then
  timeout 300 cloud-init status --wait >/dev/null 2>&1 || echo "cloud-init status --wait ended with $?"
fi
if command -v systemctl >/dev/null; then systemctl stop apt-daily.timer apt-daily-upgrade.timer 2>/dev/null; fi
# Prints the pid that holds one of apt's locks, from /proc/locks. apt itself waits only for dpkg's lock.
holder() {
  for lock in lib/dpkg/lock-frontend lib/dpkg/lock lib/apt/lists/lock cache/apt/archives/lock; do
    inode=$(stat -c %i "${root}/var/$lock" 2>/dev/null) || continue
    sed -n "s/^[0-9]*: POSIX .* WRITE \\([0-9]*\\) [^ ]*:$inode .*/\\1/p" /proc/locks
  done | head -n 1
}
busy() {
  for unit in apt-daily.service apt-daily-upgrade.service; do
    [ "$(systemctl is-active "$unit" 2>/dev/null)" != activating ] || { who=$unit; return 0; }
  done
  who=$(holder)
  [ -n "$who" ] || return 1
  who="process $who ($(cat "/proc/$who/comm" 2>/dev/null))"
}
said=
while busy; do
  [ "$who" = "$said" ] || echo "waiting for apt: $who has it"
  said=$who
  sleep 1
done
codename=$(sed -n 's/^VERSION_CODENAME=//p' "${root}/etc/os-release" | tr -d '"')
echo "codename=$codename"
`;

/**
 * An apt hook that waits up to two minutes for the archives to become reachable, because `apt-get update` gives up immediately with only a
 * warning. Error responses are left for apt to report.
 */
export const awaitArchivesScript = (folder: string = workDir): string => `tries=0
apt-get update --print-uris | sed -n "s/^'\\([^']*InRelease\\)'.*/\\1/p" | while read -r uri; do
  until said=$(/usr/lib/apt/apt-helper -o Acquire::Retries=0 download-file "$uri" ${folder}/InRelease 2>&1); do
    case $said in
    *'Could not connect'* | *'Unable to connect'* | *'onnection refused'* | *'Could not resolve'* | *'Temporary failure'* | *'timed out'* | *unreachable*) ;;
    *) break ;;
    esac
    tries=$((tries + 1))
    [ "$tries" -lt 24 ] || exit 0
    [ "$tries" -gt 1 ] || echo "waiting for $uri"
    sleep 5
  done
done
rm -f ${folder}/InRelease
`;

/**
 * The apt configuration for build scripts, which is kept on tmpfs and so not in the image. It saves time: translations would be deleted
 * with the lists anyway, gzip lists unpack faster, and dpkg need not fsync because a crashed instance never becomes an image.
 */
const configuration = `DPkg::Lock::Timeout "600";
DPkg::Options { "--force-unsafe-io"; };
Acquire::Retries "3";
Acquire::Languages "none";
Acquire::CompressionTypes::Order { "gz"; };
APT::Update::Pre-Invoke { "sh ${workDir}/await-archives"; };
`;

const otherSources = `Dir::Etc::SourceList "${workDir}/sources.list";
Dir::Etc::SourceParts "/dev/null";
`;

/**
 * Returns the environment variables for build scripts: apt's configuration and, if configured, the proxy and CA bundle. The builder's own
 * `http_proxy` is not passed on, because an instance in a VPC can rarely reach it.
 */
export function networkVariables({ environment }: Pick<Provisioning, 'environment'>): [string, string][] {
  const proxy = variable(environment, 'MOULT_BUILD_PROXY') ?? '';
  const always: [string, string][] = [
    ['APT_CONFIG', `${workDir}/apt.conf`],
    ...authorityVariables(environment),
  ];
  if (proxy === '') return always;
  if (!/^https?:\/\/\S+$/.test(proxy)) {
    throw new BuildRefused(
      'definition',
      `MOULT_BUILD_PROXY: "${proxy}" is not a URL like http://proxy.example:3128.`,
    );
  }
  // The instance metadata service must bypass the proxy.
  const direct = 'localhost,127.0.0.1,169.254.169.254';
  return [
    ...always,
    ...['http_proxy', 'https_proxy', 'HTTPS_PROXY'].map((name): [string, string] => [name, proxy]),
    ...['no_proxy', 'NO_PROXY'].map((name): [string, string] => [name, direct]),
  ];
}

/** Waits for the end of the first boot and places apt's configuration for this build. */
export async function prepareApt(machine: Machine, work: Provisioning): Promise<void> {
  const outcome = await machine.run(firstBootScript(), {
    deadlineSeconds: firstBootSeconds,
    signal: work.signal,
    onOutput: (text) => {
      work.log.write(text);
    },
  });
  if (!succeeded(outcome)) {
    throw new BuildRefused(
      'provisioning',
      `The first boot of the base image ${describeEnd(outcome.ended)}; last output: ${lastLine(outcome.tail)} (log: ${work.log.path}).`,
    );
  }
  const sources = variable(work.environment, 'MOULT_BUILD_APT_SOURCES') ?? '';
  const codename = /^codename=(.*)$/m.exec(outcome.tail)?.[1] ?? '';
  const authorities = authorityFiles(work);
  const text = [
    configuration,
    ...(authorities.length === 0 ? [] : [aptCaSetting()]),
    ...(sources === '' ? [] : [otherSources]),
  ];
  const file = (name: string, content: string): UploadedFile => ({
    ...rootOnly,
    path: `${workDir}/${name}`,
    content: Buffer.from(content),
  });
  const files = [
    file('await-archives', awaitArchivesScript()),
    file('apt.conf', text.join('')),
    ...(sources === '' ? [] : [file('sources.list', `${sources.replaceAll('$CODENAME', codename)}\n`)]),
  ];
  await machine.place([...files, ...authorities], { signal: work.signal });
  if (authorities.length > 0) await mergeCaBundles(machine, work);
  if (codename === 'bullseye' && sources === '') await installArchiveFallback(machine, work);
}
