import { defaultSettings } from '../model/settings.js';
import { hasLeader } from '../plan/traits.js';
import { queryMembers, listFollowers } from './observing.js';
import { callFor, type Row, type Subject, waitForRecovery } from './subject.js';

/** A replication lag that is clearly unhealthy: eight times the default limit. */
const farBehind = 8 * defaultSettings.maxLag;

/** Maximum number of observations until the leader has stepped down, which takes a few election timeouts. */
const maxStepDownObservations = 20;

/** Conformance checks for a driver while members are failing. */
export const enduring: readonly Row[] = [
  {
    name: 'a frozen member is reported as unreachable, and the others are still observed within the call timeout',
    check: async (subject) => {
      const [victim = ''] = await listFollowers(subject);
      await subject.freeze(victim);
      const before = subject.now();
      const answers = await queryMembers(subject);
      const tookMs = subject.now() - before;
      await subject.thaw(victim);
      await waitForRecovery(subject);
      const problems = onlySilent(answers, [victim]);
      if (tookMs >= defaultSettings.callMs)
        problems.push(`the observation took ${String(tookMs)} ms, which exceeds the call timeout`);
      return [...problems, ...(await listUnhealthyMembers(subject))];
    },
  },
  {
    name: 'a member is reported as unreachable if a different member answers at its address',
    check: async (subject) => {
      const [victim = '', other = ''] = await listFollowers(subject);
      await subject.misroute(victim, other);
      const answers = await queryMembers(subject);
      await subject.misroute(victim, null);
      return onlySilent(answers, [victim]);
    },
  },
  {
    name: 'a lagging member is reported with its own applied index, and as unhealthy until it has caught up',
    check: async (subject) => {
      if (!hasLeader(subject.driver.rules.traits)) return [];
      const [victim = ''] = await listFollowers(subject);
      await subject.holdBack(victim, farBehind);
      const answers = await queryMembers(subject);
      await subject.holdBack(victim, 0);
      await subject.wait(subject.settleMs);
      const problems = onlySilent(answers, []);
      const own = answers.get(victim) ?? null;
      const others = [...answers].filter(([node]) => node !== victim);
      const furthest = Math.max(...others.map(([, answer]) => answer?.appliedIndex ?? 0));
      // Only half of the injected lag has to be reported, because writes continue and members are not queried at the same instant.
      const lag = furthest - (own?.appliedIndex ?? furthest);
      if (own !== null && lag < farBehind / 2)
        problems.push(`the driver reports a lag of only ${String(lag)} entries for ${victim}`);
      if (own?.healthy === true) problems.push(`${victim} lags far behind, but is reported as healthy`);
      return [...problems, ...(await listUnhealthyMembers(subject))];
    },
  },
  {
    name: 'without a quorum, no member is healthy or reports a leader, and saveSnapshot asks for a retry',
    check: async (subject) => {
      if (!hasLeader(subject.driver.rules.traits)) return [];
      const gone = (await listFollowers(subject)).slice(0, Math.ceil(subject.nodes.length / 2));
      await Promise.all(gone.map((node) => subject.stop(node)));
      const problems = await checkWithoutLeader(subject, gone);
      const call = callFor(subject, 'no-quorum');
      const outcome = await subject.driver.saveSnapshot('no-quorum', subject.nodes[0] ?? '', call);
      if (outcome.kind !== 'again')
        problems.push(`without a quorum, saveSnapshot returned "${outcome.kind}"; expected "again"`);
      // Restart the stopped members in parallel, because none becomes healthy until a majority is up.
      await Promise.all(gone.map((node) => subject.start(node)));
      await waitForRecovery(subject);
      return [...problems, ...(await listUnhealthyMembers(subject))];
    },
  },
];

/** Waits for the leader to step down, then returns the problems in the driver's observation. */
async function checkWithoutLeader(subject: Subject, gone: readonly string[]): Promise<string[]> {
  let problems = ['the cluster was not observed'];
  for (let observation = 0; observation < maxStepDownObservations && problems.length > 0; observation += 1) {
    await subject.wait(subject.settleMs);
    const answers = await queryMembers(subject);
    problems = onlySilent(answers, gone);
    for (const [node, answer] of answers) {
      if (answer?.healthy === true) problems.push(`${node} is reported as healthy without a quorum`);
      if (answer?.leader != null) problems.push(`${node} still reports ${answer.leader} as the leader`);
    }
  }
  return problems;
}

type Answers = Awaited<ReturnType<typeof queryMembers>>;

/** Checks that exactly these members are reported as unreachable. */
function onlySilent(answers: Answers, silent: readonly string[]): string[] {
  return [...answers].flatMap(([node, answer]) => {
    if (silent.includes(node))
      return answer === null ? [] : [`${node} is unreachable, but is reported as ${JSON.stringify(answer)}`];
    return answer === null ? [`${node} is running, but is reported as unreachable`] : [];
  });
}

/** Reports unhealthy members, because each check must leave the cluster healthy. */
async function listUnhealthyMembers(subject: Subject): Promise<readonly string[]> {
  const answers = await queryMembers(subject);
  return [...answers]
    .filter(([, answer]) => answer?.healthy !== true)
    .map(([node, answer]) => `${node} did not become healthy again: ${JSON.stringify(answer)}`);
}
