import { terminalLine } from '@moult/image-builder';
import { type Observation, type Plan, printPlan, spanText } from '@moult/rolling-upgrade';

/**
 * A plan as an operator approves it: the order with its reasons, what changes from what to what, which gates hold a node
 * back or prove it, and for how long it is watched. Pure.
 */
export function planLines(plan: Plan, seen: Observation): readonly string[] {
  return [...printedPlan(plan), ...changeLines(plan, seen), ...gateLines(plan)];
}

/** The same where no node would be replaced: why, and what the next roll will meet all the same. Pure. */
export function idleLines({
  because,
  cautions,
}: {
  readonly because: readonly string[];
  readonly cautions: readonly string[];
}): readonly string[] {
  return ['no node would be replaced:', ...because.map((one) => `  ${one}`), ...cautions.map(cautionLine)];
}

/** The lines of a plan. Names and cautions in it may quote others, whose line breaks would make lines that look like ours. Pure. */
export function printedPlan(plan: Plan): readonly string[] {
  const asText = (_key: string, value: unknown): unknown =>
    typeof value === 'string' ? terminalLine(value) : value;
  return printPlan(JSON.parse(JSON.stringify(plan), asText) as Plan).split('\n');
}

/** A caution as a plan shows it. */
export function cautionLine(caution: string): string {
  return `  !  ${caution}`;
}

/** One line for all nodes that change alike. What runs is said by the machines and the members, not by records. */
function changeLines({ moves, image, serviceVersion, service }: Plan, seen: Observation): readonly string[] {
  const nodes = new Map<string, string[]>();
  for (const { node, from } of moves) {
    const was = seen.cloud.instances.find(({ id }) => id === from)?.image ?? 'none';
    const answer = seen.service.members.find((member) => member.node === node)?.answer;
    const ran = answer?.kind === 'answered' ? answer.version : 'unknown';
    const change = `image ${was} → ${image.id} (${image.name} ${image.version}), ${service.name} ${ran} → ${serviceVersion}`;
    nodes.set(change, [...(nodes.get(change) ?? []), node]);
  }
  return [...nodes].map(([change, named]) => `${named.join(', ')}: ${change}`);
}

/** Nothing is guarded or watched where there is no cluster yet. */
function gateLines({ forms, moves, settings }: Plan): readonly string[] {
  if (forms === 'yes' || moves.length === 0) return [];
  const { passes, pollMs, bakeMs, canaryBakeMs, maxLag, deadlinesMs } = settings;
  return [
    'before a node goes down: no other node is out; the others hold the quorum without it; no setting is unsafe; the guard is on; the saved snapshot was inspected; it does not lead, or goes last',
    `before it counts as back: all are healthy voters, on every list; it runs the planned version; at most ${String(maxLag)} entries behind; one leader, one digest; the test key from before the upgrade is readable`,
    `for so long: ${String(passes)} looks in a row, about ${spanText(pollMs)} apart, over ${spanText(bakeMs)}, at the canary over ${spanText(canaryBakeMs)}; not proved within ${spanText(deadlinesMs.prove)}, the run halts`,
  ];
}
