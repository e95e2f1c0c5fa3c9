import { queryMembers, listFollowers, findLeader } from './observing.js';
import type { Outcome } from '../perform/outcome.js';
import { hasLeader } from '../plan/traits.js';
import { callFor, type Row, type Subject, waitForRecovery } from './subject.js';

/** Longer than a service takes to remove an absent member (Consul 1.8: 8 s). */
const longAbsenceMs = 15_000;

/** Conformance checks for the driver methods that change the cluster. */
export const acting: readonly Row[] = [
  {
    name: 'transferLeadership moves the leader, or is refused if the service does not support it',
    check: async (subject) => {
      const from = await findLeader(subject);
      const [to = ''] = await listFollowers(subject);
      const handOver = (): Promise<Outcome> =>
        subject.driver.transferLeadership(from, to, callFor(subject, 'hand-over'));
      let outcome = await handOver();
      if (subject.driver.rules.traits.leadership !== 'transfer') {
        return outcome.kind === 'refused'
          ? []
          : [
              `transferLeadership returned "${outcome.kind}"; expected "refused", because the service does not support it`,
            ];
      }
      await subject.wait(subject.settleMs);
      // The new leader may not have been ready yet. The engine also retries a call that returns `again`.
      if (outcome.kind === 'again') outcome = await handOver();
      const leader = await findLeader(subject);
      return outcome.kind === 'done' && leader === to
        ? []
        : [
            `transferLeadership returned "${outcome.kind}" and the leader is ${leader}; expected "done" and ${to}`,
          ];
    },
  },
  {
    name: 'transferLeadership from a follower succeeds without changing the leader',
    check: async (subject) => {
      if (subject.driver.rules.traits.leadership !== 'transfer') return [];
      const leader = await findLeader(subject);
      const [one = '', other = ''] = await listFollowers(subject);
      const outcome = await subject.driver.transferLeadership(one, other, callFor(subject, 'hand-over'));
      const after = await findLeader(subject);
      return outcome.kind === 'done' && after === leader
        ? []
        : [
            `transferLeadership returned "${outcome.kind}" and the leader is ${after}; expected "done" and ${leader}`,
          ];
    },
  },
  {
    name: 'saveSnapshot saves and verifies a snapshot, and its sentinel key is readable on every member',
    check: async (subject) => {
      const outcome = await subject.driver.saveSnapshot(
        'conformance',
        subject.nodes[0] ?? '',
        callFor(subject, 'snapshot'),
      );
      if (outcome.kind !== 'done') return [outcome.because];
      await subject.wait(subject.settleMs);
      const isInspected = outcome.result['inspected'] === 'yes';
      const isOfVolume = subject.driver.rules.traits.snapshot === 'volume';
      const problems = isInspected || isOfVolume ? [] : ['the result of saveSnapshot lacks inspected: "yes"'];
      if (!(Number(outcome.result['index']) > 0))
        problems.push('the result of saveSnapshot lacks a positive index');
      return [...problems, ...(await listUnreadSentinels(subject))];
    },
  },
  {
    name: 'setGuard and restoreGuard are idempotent, and the original settings are restored exactly',
    check: async (subject) => {
      const { guard } = await subject.driver.look(subject.nodes);
      if (guard.kind === 'not-needed') return [];
      if (guard.kind !== 'off') return [`the guard is "${guard.kind}" before setGuard; expected "off"`];
      const problems: string[] = [];
      for (const time of ['first', 'second']) {
        await subject.driver.setGuard(guard.settings, callFor(subject, 'guard'));
        const { kind } = (await subject.driver.look(subject.nodes)).guard;
        if (kind !== 'on') problems.push(`the guard is "${kind}" after the ${time} setGuard; expected "on"`);
      }
      for (const time of ['first', 'second']) {
        await subject.driver.restoreGuard(guard.settings, callFor(subject, 'guard'));
        const after = (await subject.driver.look(subject.nodes)).guard;
        if (JSON.stringify(after) !== JSON.stringify(guard))
          problems.push(
            `the ${time} restoreGuard did not restore the original settings: ${JSON.stringify(after)}`,
          );
      }
      return problems;
    },
  },
  {
    name: 'after setGuard, a member that is down for a long time remains a voter',
    check: async (subject) => {
      const { guard } = await subject.driver.look(subject.nodes);
      if (guard.kind === 'off') await subject.driver.setGuard(guard.settings, callFor(subject, 'guard'));
      const [victim = '', other = ''] = await listFollowers(subject);
      await subject.stop(victim);
      await subject.wait(longAbsenceMs);
      const voters = (await queryMembers(subject)).get(other)?.voters ?? [];
      await subject.start(victim);
      await waitForRecovery(subject);
      if (guard.kind === 'off') await subject.driver.restoreGuard(guard.settings, callFor(subject, 'guard'));
      return voters.includes(victim)
        ? []
        : [`${victim} was removed from the voters while it was down; the voters are ${voters.join()}`];
    },
  },
  {
    name: 'the version rules allow an upgrade and a rollback that keep the same version',
    check: async (subject) => {
      const { rules } = subject.driver;
      const version = [...(await queryMembers(subject)).values()][0]?.version ?? '';
      const forth = rules.versionPath(version, version, ['any']);
      const back = rules.wayBack({ from: version, to: version, spread: 'upgraded' });
      return forth.kind === 'allowed' && back.kind === 'allowed'
        ? []
        : [
            `from ${version} to itself, versionPath is "${forth.kind}" and wayBack is "${back.kind}"; expected "allowed"`,
          ];
    },
  },
];

/**
 * Reports the members that cannot read the marker key that `saveSnapshot` wrote. In a leaderless service, only the node that is about to
 * stop gets the key.
 */
async function listUnreadSentinels(subject: Subject): Promise<readonly string[]> {
  const holders = hasLeader(subject.driver.rules.traits) ? subject.nodes : subject.nodes.slice(0, 1);
  const answers = await queryMembers(subject);
  return holders.flatMap((node) => {
    const sentinel = answers.get(node)?.sentinel ?? 'unread';
    return sentinel === 'readable' ? [] : `the sentinel key on ${node} is "${sentinel}"; expected "readable"`;
  });
}
