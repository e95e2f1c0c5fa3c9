import { hasLeader } from '../plan/traits.js';
import { answersOf } from './seeing.js';
import type { Row } from './subject.js';

const rows: readonly Row[] = [
  {
    name: 'without a leader, every node is in a replica group, and no member reports a term, leader, index or digest',
    check: async (subject) => {
      const { groups = [], members } = await subject.driver.look(subject.nodes);
      const ungrouped = subject.nodes.filter((node) => !groups.some((one) => one.members.includes(node)));
      const invented = members.filter(({ answer }) =>
        ['term', 'leader', 'appliedIndex', 'digest'].some((field) => field in answer),
      );
      return [
        ...ungrouped.map((node) => `${node} is in no replica group`),
        ...invented.map(({ node }) => `${node} reports a field of a replicated log`),
      ];
    },
  },
  {
    name: 'without a leader, members see a stopped peer down, and up again once it is back',
    check: async (subject) => {
      const [victim = '', witness = ''] = subject.nodes;
      const seen = async (): Promise<string> => {
        await subject.wait(subject.settleMs);
        return ((await answersOf(subject)).get(witness)?.sees ?? []).toSorted().join();
      };
      await subject.stop(victim);
      const away = await seen();
      await subject.start(victim);
      const back = await seen();
      return [
        ...(away === subject.nodes.slice(1).toSorted().join()
          ? []
          : [`without ${victim}, ${witness} sees ${away}`]),
        ...(back === subject.nodes.toSorted().join() ? [] : [`with ${victim} back, ${witness} sees ${back}`]),
      ];
    },
  },
];

/** Conformance checks for the driver of a leaderless service. Any other driver passes them. */
export const replicating: readonly Row[] = rows.map(({ name, check }) => ({
  name,
  check: (subject) => (hasLeader(subject.driver.rules.traits) ? Promise.resolve([]) : check(subject)),
}));
