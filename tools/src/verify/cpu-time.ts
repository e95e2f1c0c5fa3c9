import type { Job } from './jobs.js';

/**
 * Node.js does not report the CPU time of a child process, but the `times` command of every POSIX shell does. The shell passes a stop signal
 * on to the command, and kills a command that is still running five seconds later.
 */
const script = `
stop() {
  kill "$job"
  for second in 1 2 3 4 5; do
    sleep 1
    kill -0 "$job" 2>/dev/null || exit 143
  done
  kill -KILL "$job"
  wait "$job"
  exit 137
}
trap stop INT TERM
"$@" 3>&- &
job=$!
wait "$job"
status=$?
times >&3
exit "$status"
`;

/** Wraps a command in a shell that writes the command's CPU time to file descriptor 3. */
export function measureCpuTime(command: Job['command']): Job['command'] {
  return ['/bin/sh', '-c', script, 'sh', ...command];
}

/**
 * Adds up the user and system times in the output of `times` (seconds). They include every descendant that its parent waited for, and
 * therefore no daemon and no process in a container.
 */
export function parseCpuSeconds(output: string): number {
  return [...output.replaceAll(',', '.').matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (total, [, minutes, seconds]) => total + Number(minutes) * 60 + Number(seconds),
    0,
  );
}
