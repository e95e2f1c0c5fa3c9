import type { MemberProblem, ObservedService } from '@moult/rolling-upgrade/internal';
import type { Scenario } from '@moult/rolling-upgrade/simulator';

/** Adds the problems that the units of silent members show, as `MemberInspector` does over SSH. */
export function inspectUnits(scenario: Scenario, seen: ObservedService): ObservedService {
  const members = seen.members.map((member) => {
    const problem = member.answer.kind === 'silent' ? findProblem(scenario, member.node) : null;
    return problem === null ? member : { ...member, answer: { ...member.answer, problems: [problem] } };
  });
  return { ...seen, members };
}

/** Reads the instance that has the node's volume. */
function findProblem({ world: { cloud, nodes } }: Scenario, node: string): MemberProblem | null {
  const { attachment } = cloud.disks.get(nodes.find(({ name }) => name === node)?.volume ?? '') ?? {};
  const machine = attachment?.kind === 'attached' ? cloud.machines.get(attachment.instance) : undefined;
  if (machine?.state !== 'running' || machine.lost) return null;
  if (cloud.crashes(machine)) return { kind: 'crashing', message: 'kv keeps failing' };
  return machine.service === 'stopped' ? { kind: 'stopped', message: 'kv is not running' } : null;
}
