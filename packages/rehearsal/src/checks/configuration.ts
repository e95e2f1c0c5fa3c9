import type { Check } from '@moult/report/internal';
import type { QuorumSample } from '../traffic/sampler.js';

const name = 'no member left or joined the cluster';

/**
 * Checks that every sample lists the same member ids. A member that leaves (`consul leave`, or `leave_on_terminate`) is removed from the
 * Raft configuration, and later rejoins as a learner. Pure.
 */
export function configurationCheck(samples: readonly QuorumSample[]): Check {
  const seen = new Map<string, { readonly by: string; readonly at: number; count: number }>();
  for (const { node, asked, answer } of samples) {
    if (answer.kind !== 'answered' || answer.configuration === null) continue;
    const ids = answer.configuration.join(', ');
    const known = seen.get(ids);
    if (known === undefined) seen.set(ids, { by: node, at: asked, count: 1 });
    else known.count += 1;
  }
  const [first, ...others] = [...seen].sort(([, a], [, b]) => b.count - a.count);
  if (first === undefined) return { name, held: 'undecided', evidence: 'no member was sampled' };
  const [ids, { count }] = first;
  const [other] = others;
  if (other === undefined) return { name, held: 'yes', evidence: `all ${count} samples list ${ids}` };
  const [differs, { by, at }] = other;
  const when = new Date(at).toISOString();
  return {
    name,
    held: 'no',
    evidence: `${by} listed ${differs || 'no members'} at ${when}; most samples list ${ids}`,
  };
}
