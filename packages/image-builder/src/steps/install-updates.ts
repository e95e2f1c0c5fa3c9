import { BuildRefused } from '../build-refused.js';
import type { Watch } from '../build/events.js';
import type { BuildLog } from '../build/log.js';
import { runStep } from '../build/step.js';
import { lastLine } from '../machine/last-line.js';
import { describeEnd, type Machine, succeeded } from '../machine/machine.js';
import { workDir } from './work-dir.js';

/** The file in which an image records the updates that its build installed. */
export const updatesRecord = '/usr/lib/moult/installed-updates';

/** An old base image has months of updates, and a new kernel needs a new initramfs. */
const deadlineSeconds = 1_800;

/**
 * Installs the pending updates, and prints a summary as its last line. A new kernel is a new package, which a plain upgrade leaves out.
 * Held packages and changed configuration files stay, and no package is removed. apt only warns of an unreachable archive, and would
 * then find nothing to update.
 */
const script = String.raw`set -eu
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
apt-get -q -o APT::Update::Error-Mode=any update
plan=$(apt-get -q --simulate --with-new-pkgs upgrade)
count=$(printf '%s\n' "$plan" | grep -c '^Inst ') || :
apt-get -q -y --with-new-pkgs --no-install-recommends -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold upgrade </dev/null
kernel=$(dpkg-query -l 'linux-image-[0-9]*' 2>/dev/null | awk '/^.i / { print $2, $3 }' | sort -V -k 2 | tail -n 1)
[ -n "$kernel" ] || kernel=none
mkdir -p "$(dirname ${updatesRecord})"
echo "package updates: $count; kernel package: $kernel" | tee ${updatesRecord}
`;

/** Updates the packages of the base image, and reports their number and the kernel. */
export function installUpdates(
  machine: Machine,
  work: { readonly watch: Watch; readonly log: BuildLog; readonly signal?: AbortSignal | undefined },
): Promise<void> {
  const name = 'install updates';
  return runStep(work, name, async () => {
    const outcome = await machine.run(`set -a; . ${workDir}/environment; set +a; ${script}`, {
      deadlineSeconds,
      signal: work.signal,
      onOutput: (text) => {
        work.log.write(text);
        work.watch({ kind: 'output', step: name, text });
      },
    });
    if (!succeeded(outcome))
      throw new BuildRefused(
        'provisioning',
        `The update of the base image's packages ${describeEnd(outcome.ended)}; last output: ${lastLine(outcome.tail)} (log: ${work.log.path}).`,
      );
    work.watch({ kind: 'note', text: lastLine(outcome.tail) });
  });
}
