import { subjectOf } from '../../journal/progress.js';
import { nameLatestMember } from '../../journal/successors.js';
import { holds, no, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { leaderOf } from '../../model/health.js';
import type { ImageChecks } from '../../model/image-check.js';
import { replacesOnlyFailed } from '../../plan/order.js';
import { isRollingBack } from '../root-site.js';
import { keyOf, type NodeSite } from '../site.js';

const on = 'image-fits-data';

/** The steps that check images: `prove` that of its own node, and `hand-over` those of the nodes that take over from it. */
export const imageCheckSteps = ['prove', 'hand-over'] as const;

type CheckStep = (typeof imageCheckSteps)[number];

/** The nodes whose image a step checks. */
export function nodesToCheck(here: NodeSite, step: CheckStep): readonly string[] {
  const { plan, progress, observation, subject } = here;
  if (plan.forms === 'yes' || progress.phase.kind === 'aborting' || isRollingBack(here)) return [];
  if (step === 'prove') return [nameLatestMember(progress, subject)];
  if (leaderOf(observation, plan.settings.freshMs) !== subject) return [];
  const replaced = plan.moves.filter(({ node }) => subjectOf(progress, node).stage === 'proven');
  // An upgrade skips the nodes that an aborted run has left on the same image.
  return [...replaced, ...(isUpgrade(here) ? plan.skipped : [])].map(({ node }) =>
    nameLatestMember(progress, node),
  );
}

/**
 * Gate: the new image has everything that the data needs, so that a replaced node could lead. A requirement that no member meets is only a
 * warning, because the run loses nothing. A rollback or a repair always brings its nodes back; it halts only before it would stop a leader
 * whose replaced peers are known to lack something.
 */
export function imageFitsData(here: NodeSite, step: CheckStep): Verdict {
  const nodes = here.imageChecks === undefined ? [] : nodesToCheck(here, step);
  if (nodes.length === 0) return notApplicable(on);
  const checks = here.imageChecks?.get(keyOf(here.subject, step));
  if (checks === undefined) return notYet(on, 'checking what the data needs from the image');
  const verdict = judgeImages(nodes, checks);
  const runsScript = here.plan.intent === 'restart' && here.plan.inPlace?.script !== undefined;
  const isBinding = isUpgrade(here) || runsScript || (step === 'hand-over' && verdict.kind === 'no');
  return isBinding || verdict.kind === 'holds' ? verdict : holds(on, `warning: ${verdict.says}`);
}

function isUpgrade({ plan }: NodeSite): boolean {
  return plan.intent === 'upgrade' && !replacesOnlyFailed(plan);
}

function judgeImages(nodes: readonly string[], checks: ImageChecks): Verdict {
  const read = [...checks].flatMap(([node, check]) => (typeof check === 'string' ? [] : { node, ...check }));
  const all = read.flatMap(({ node, requirements }) => requirements.map((one) => ({ node, ...one })));
  const met = new Set(all.flatMap(({ name, problem }) => (problem === undefined ? name : [])));
  const unmet = all.filter(({ node, problem }) => nodes.includes(node) && problem !== undefined);
  const lost = unmet.filter(({ name }) => met.has(name));
  const [first] = lost;
  if (first !== undefined) {
    const says = `the image of ${first.node} lacks ${first.name}, which another member has: ${first.problem ?? ''}`;
    return no(on, says, { missing: [...new Set(lost.map(({ name }) => name))] });
  }
  for (const [node, check] of checks)
    if (typeof check === 'string') return notYet(on, `the image of ${node} could not be checked: ${check}`);
  const notes = new Set([
    ...(met.size === 0 ? [] : [`requirements of the data that the image meets: ${String(met.size)}`]),
    ...unmet.map(({ name, problem = '' }) => `warning: every member lacks ${name}: ${problem}`),
    ...read.flatMap(({ unproved = [] }) => unproved.map((one) => `unproved: ${one}`)),
  ]);
  return holds(on, [...notes].join('; '));
}
