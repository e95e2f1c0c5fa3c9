/** The kernel's number for SIGRTMIN+3, which asks systemd to shut down. */
const shutdownRequest = 37n;

/**
 * Whether a container's PID 1, given its `/proc/PID/status`, is systemd and handles the shutdown signal. The kernel drops signals that PID
 * 1 does not handle, and systemd needs 1 to 60 ms (more on a busy host) to set that up. A stop in that window would end in a forced
 * power-off.
 */
export function handlesShutdownSignal(status: string): boolean {
  if (!/^Name:\s+systemd$/m.test(status)) return false;
  // systemd blocks the signal and reads it from a signalfd.
  const blocked = /^SigBlk:\s+([0-9a-f]+)$/m.exec(status)?.[1] ?? '0';
  return ((BigInt(`0x${blocked}`) >> (shutdownRequest - 1n)) & 1n) === 1n;
}
