import { HostCommandFailed } from './host-command.js';
import { runInNamespace } from './namespace.js';
import { hooks, trafficText, type CloudServices } from './traffic-text.js';
import type { TrafficPolicy } from './traffic-policy.js';

/**
 * Applies a firewall policy atomically in a process's network namespace, keeping the instance's own rules. Pass `table: 'empty'` for a new
 * namespace, to skip the check for existing jump rules. Throws HostCommandFailed if the kernel refuses or the process is gone.
 */
export async function enforceTraffic(
  { pid, table }: { readonly pid: number; readonly table: 'empty' | 'used' },
  policy: TrafficPolicy,
  services: CloudServices,
): Promise<void> {
  const hooked = table === 'used' && (await hasHooks(pid));
  const text = trafficText(policy, services, hooked);
  await runInNamespace(pid, ['iptables-restore', '-w', '10', '--noflush'], text);
}

async function hasHooks(pid: number): Promise<boolean> {
  const present = (await runInNamespace(pid, ['iptables-save', '-t', 'mangle'])).split('\n');
  return hooks.every((hook) => present.includes(hook));
}

/** Whether an error from {@link enforceTraffic} was caused only by the container having stopped. */
export async function hasExited(pid: number, error: unknown): Promise<boolean> {
  if (!(error instanceof HostCommandFailed)) return false;
  return runInNamespace(pid, ['true']).then(
    () => false,
    () => true,
  );
}
