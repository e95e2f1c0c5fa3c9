import { readVersion } from '@moult/member-probe';
import type { ServiceRules } from '@moult/rolling-upgrade';

/** The upgrades and rollbacks that Mongodb supports. Cite the source of each rule. */
export const rules: ServiceRules = {
  traits: { name: 'mongodb', leadership: 'transfer', electionTimeoutMs: 1_000, snapshot: 'volume' },
  versionPath: (from, to) => {
    if (from === to) return { kind: 'allowed' };
    const step = (readVersion(to)?.major ?? NaN) - (readVersion(from)?.major ?? NaN);
    if (step === 0 || step === 1) return { kind: 'allowed' };
    return { kind: 'refused', because: `${to} is neither in the major version of ${from} nor in the next` };
  },
  wayBack: ({ from, to, spread }) =>
    from === to || spread === 'mixed'
      ? { kind: 'allowed' }
      : { kind: 'refused', because: `${to} may not read data that ${from} has written` },
};
