import type { Machine, Missing, Probe, Settled } from './probe.js';

/** Checks one prerequisite without changing the host. */
export type Prober = (machine: Machine) => Promise<Probe>;

/** All prerequisites after their installation, or those that are missing or failed to install. */
export type Settlement =
  | { readonly kind: 'settled'; readonly settled: readonly Settled[] }
  | { readonly kind: 'refused'; readonly missing: readonly Missing[] };

/** Runs all probes, and installs only if nothing is missing, so that a refusal leaves no partial installation. */
export async function settleAll(
  machine: Machine,
  probers: readonly Prober[],
  say: (text: string) => void,
): Promise<Settlement> {
  const probes = await Promise.all(probers.map((probe) => probe(machine)));
  const missing = probes.filter((probe) => probe.kind === 'missing');
  if (missing.length > 0) return { kind: 'refused', missing };
  const settled: Settled[] = [];
  for (const probe of probes) {
    const result = await settle(probe, say);
    if (result.kind === 'missing') return { kind: 'refused', missing: [result] };
    settled.push(result);
  }
  return { kind: 'settled', settled };
}

async function settle(probe: Probe, say: (text: string) => void): Promise<Settled | Missing> {
  if (probe.kind !== 'installable') return probe;
  say(`${probe.name}: installing ${probe.what} …\n`);
  try {
    return await probe.install();
  } catch (error) {
    // eslint-disable-next-line no-restricted-syntax -- loading the engine for `errorMessage` would slow every bootstrap down
    const reason = error instanceof Error ? error.message : String(error);
    const next = 'fix the error above, then run the same command again';
    return { kind: 'missing', name: probe.name, reason, next };
  }
}
