import { hasLeader } from '../plan/traits.js';
import { queryMembers } from './observing.js';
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
        ...invented.map(
          ({ node }) => `${node} reports a term, leader, index or digest, although the service has no leader`,
        ),
      ];
    },
  },
  {
    name: 'without a leader, members report a stopped peer as down, and as up after it restarts',
    check: async (subject) => {
      const [victim = '', witness = ''] = subject.nodes;
      const seen = async (): Promise<string> => {
        await subject.wait(subject.settleMs);
        return ((await queryMembers(subject)).get(witness)?.sees ?? []).toSorted().join();
      };
      await subject.stop(victim);
      const away = await seen();
      await subject.start(victim);
      const back = await seen();
      return [
        ...(away === subject.nodes.slice(1).toSorted().join()
          ? []
          : [`while ${victim} is stopped, ${witness} reports these members as up: ${away}`]),
        ...(back === subject.nodes.toSorted().join()
          ? []
          : [`after ${victim} restarted, ${witness} reports these members as up: ${back}`]),
      ];
    },
  },
];

/** Conformance checks for the driver of a leaderless service. Any other driver passes them. */
export const replicating: readonly Row[] = rows.map(({ name, check }) => ({
  name,
  check: (subject) => (hasLeader(subject.driver.rules.traits) ? Promise.resolve([]) : check(subject)),
}));
