import type { Plan } from './plan.js';
import { hasLeader } from './traits.js';

/** Formats a plan for approval: one line per node, with the reason for its position. */
export function printPlan(plan: Plan): string {
  const width = Math.max(...plan.nodes.map((node) => node.name.length));
  return [
    ...describeTarget(plan),
    ...plan.moves.map(
      (move, at) =>
        `${String(move.wave ?? at + 1).padStart(3)}. ${move.node.padEnd(width)}  ${move.because}${move.canary && plan.forms === 'no' ? ' (canary: watched longer)' : ''}`,
    ),
    ...conversionLines(plan),
    ...plan.skipped.map((skip) => `  -  ${skip.node.padEnd(width)}  nothing: ${skip.because}`),
    ...(plan.spares ?? []).map((id) => `  x  ${id} is a spare instance, and is terminated`),
    ...(plan.checks ?? []).map(
      ({ name, says, rollback }) =>
        `  ?  ${name}: ${says}${rollback === true ? ', or the upgrade is rolled back if that is safe' : ''}`,
    ),
    ...plan.cautions.map((caution) => `  !  ${caution}`),
    `plan ${plan.hash.slice(0, 12)}`,
  ].join('\n');
}

function describeTarget(plan: Plan): readonly string[] {
  if (plan.resize !== undefined)
    return [
      `resize ${plan.cluster} from ${String(plan.resize.from)} to ${String(plan.resize.to)} nodes, one member at a time`,
    ];
  if (plan.strategy === 'restart') return describeRestart(plan);
  if (plan.scalingGroup !== undefined)
    return [
      `upgrade ${plan.cluster} to ${plan.scalingGroup.source}: image ${plan.image.name} (${plan.image.id})`,
      `${String(plan.moves.length)} of ${String(plan.nodes.length)} members get a successor from ${plan.scalingGroup.name} (${paceOf(plan)})`,
    ];
  const isRoot = plan.strategy === 'replace-root-volume';
  const template = isRoot ? '' : `, template ${plan.template.id} version ${String(plan.template.version)}`;
  const action = plan.intent === 'heal' ? `repair ${plan.cluster} with` : `${plan.intent} ${plan.cluster} to`;
  return [
    `${action} ${plan.release}: image ${plan.image.name} (${plan.image.id})${template}`,
    `${String(plan.moves.length)} of ${String(plan.nodes.length)} nodes get a new ${isRoot ? 'root volume' : 'machine'} (${paceOf(plan)})`,
  ];
}

function describeRestart(plan: Plan): readonly string[] {
  const { cluster, inPlace: { reboot, script, expectsVersion } = {}, service, moves, nodes } = plan;
  const version = expectsVersion === true ? ` to ${service.name} ${plan.serviceVersion}` : '';
  return [
    `restart ${cluster}${version}${plan.intent === 'heal' ? ', as a repair' : ''}`,
    `${String(moves.length)} of ${String(nodes.length)} ${reboot === true ? 'nodes reboot' : 'members restart'} (${paceOf(plan)})`,
    ...(script === undefined
      ? []
      : [
          `while a member is stopped, its volumes are snapshotted, and then the script runs: sha256 ${script}`,
        ]),
  ];
}

function paceOf({ forms, restart, strategy, moves, service }: Plan): string {
  const empty = hasLeader(service) ? 'there is no quorum yet' : 'there is no cluster yet';
  if (forms === 'yes')
    return `all in parallel: ${restart === undefined ? empty : 'no running member is stopped'}`;
  const waves = moves.at(-1)?.wave ?? moves.length;
  const pace = waves === moves.length ? 'one node at a time' : `in ${String(waves)} waves`;
  return strategy === 'restart' ? pace : `${strategy}, ${pace}`;
}

function conversionLines({ conversion, service, serviceVersion }: Plan): readonly string[] {
  if (conversion === undefined) return [];
  const { way, from } = conversion;
  return [
    way === 'forth'
      ? `then the data is converted: ${service.name} ${from} → ${serviceVersion}`
      : `first the members return to the data from before the conversion to ${from}`,
  ];
}
