/** The mount point of the data volume. */
export const volumePath = '/var/lib/moult/data';

/** The folder of the unit's drop-ins. They outlast a reboot, but not the instance. */
export const dropIns = '/etc/systemd/system/cassandra.service.d';

/**
 * The prefix of a command that a script runs as `cassandra`, with a clean environment. Safety rule: root opens nothing in that user's
 * folders, where any file can be a link. Older images lack `/usr/lib/moult/run-as`, which does the same.
 */
export const asCassandra =
  'setsid -w setpriv --reuid=cassandra --regid=cassandra --init-groups --no-new-privs env -i -C / PATH="$PATH"';

/** The words with which a task's script reports that repeating it does not help. */
export const givenUp = 'keeps failing';

/** The failures in a row after which a task reports {@link givenUp}. A peer that has just started explains one or two. */
const maxFailures = 3;

/** A script that starts a command unless it is running, and fails. The command is a unit, which outlives the SSH session. */
export function buildTaskScript(task: string, command: string): string {
  const name = task === 'repair' ? 'data repair' : task;
  return `unit=moult-${task}.service
failures=/run/moult-${task}.failures
if systemctl is-failed -q $unit; then
  systemctl reset-failed $unit
  echo >>$failures
  if [ "$(wc -l <$failures)" -lt ${String(maxFailures)} ]; then
    echo "its ${name} has failed, and starts again: see journalctl -u $unit"
  else
    rm $failures
    echo "its ${name} ${givenUp}: $(journalctl -q -o cat -n 200 -u $unit | grep -a '^error: ' | tail -n 1)"
  fi
else
  systemctl is-active -q $unit || systemd-run -q --unit=$unit sh -c '${command} && rm -f '$failures
  echo 'its ${name} is running'
fi
exit 1`;
}

/** The deadline (ms) of a script, which only starts or checks work in the background. */
export const scriptMs = 10_000;

/** A script that fails until `nodetool` has succeeded. A reboot loses its marker, which only repeats the work. */
export function buildOnceScript(task: string, options: string, key: string): string {
  const marker = `/run/moult-${task}-${key}`;
  return `[ ! -e ${marker} ] || exit 0\n${buildTaskScript(task, `nodetool ${task} ${options} && : >${marker}`)}`;
}
