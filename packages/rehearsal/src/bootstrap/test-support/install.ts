import type { Found, Probe } from '../probe.js';

/** Runs the installation that a probe offers. Throws if it offers none. */
export function install(probe: Probe): Promise<Found> {
  if (probe.kind !== 'installable') throw new Error(`expected an installation, got ${JSON.stringify(probe)}`);
  return probe.install();
}
