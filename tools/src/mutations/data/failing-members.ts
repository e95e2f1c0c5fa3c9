import type { DataInvariant } from '../mutation.js';

const engine = 'packages/rolling-upgrade/src';
const described = 'packages/described-service';
const operator = 'packages/operator/src';
const gate = `${engine}/decide/gates/safe-to-stop.ts`;
const gateTest = `${engine}/decide/gates/safe-to-stop.test.ts`;
const kafkaTest = `${described}/src/kafka-failures.test.ts`;
const quorumTest = `${operator}/rollout/diagnosis/lost-quorum.test.ts`;
const limitTest = `${operator}/rollout/time-limit.test.ts`;

/** Invariants of members that keep crashing, have no quorum, or hang. */
export const failingMemberInvariants: readonly DataInvariant[] = [
  {
    id: 'crashing-member',
    rules: [
      {
        rule: 'one restart is no crash loop',
        file: `${described}/src/members/unit-state.ts`,
        find: 'leastRestarts = 2',
        put: 'leastRestarts = 1',
        test: [kafkaTest, 'restarted only once'],
      },
      {
        rule: 'a long recovery after an earlier crash is no crash loop',
        file: `${operator}/rollout/diagnosis/unit-evidence.ts`,
        find: 'began - earlier <= 900',
        put: '1',
        test: [`${operator}/rollout/diagnosis/unit-evidence.test.ts`, 'a running unit after'],
      },
      {
        rule: 'a crashing broker is kept while it serves the only current copy',
        file: `${described}/descriptions/kafka/partitions.sh`,
        find: 'remaining == 0 || ',
        put: '',
        test: [kafkaTest, 'serves the only current copy'],
      },
      {
        rule: 'a crashing broker is kept while writes need it',
        file: `${described}/descriptions/kafka/partitions.sh`,
        find: 'remaining < minimum',
        put: '0',
        test: [kafkaTest, 'while writes need it'],
      },
      {
        rule: "a peer's failed check does not hold",
        file: `${described}/src/members/ask-peer.ts`,
        find: '} catch (error) {',
        put: '} catch (error) {\n    if (error) return [];',
        test: [kafkaTest, 'cannot tell'],
      },
      {
        rule: 'a bad setting precedes damage',
        file: `${described}/src/create/diagnostics.ts`,
        find: 'causes.flatMap(',
        put: 'causes.toReversed().flatMap(',
        test: [kafkaTest, 'no damage beside a bad setting'],
      },
    ],
    callSites: [
      {
        rule: "the stop waits for a peer's objection",
        file: gate,
        find: 'objections.length > 0',
        put: 'false',
        test: [gateTest, 'objection keeps a crashing member'],
      },
      {
        rule: 'a member is unhealthy between two crashes',
        file: `${described}/src/members/state.ts`,
        find: ', restarts ?? []]',
        put: ']',
        test: [kafkaTest, 'not healthy between two crashes'],
      },
      {
        rule: 'a call about the cluster goes to a healthy member',
        file: `${described}/src/members/query.ts`,
        find: 'listRecipients(call, healthy).length > 0',
        put: 'false',
        test: [kafkaTest, 'beforeRun goes to a healthy broker'],
      },
    ],
  },
  {
    id: 'lost-quorum',
    rules: [
      {
        rule: 'an instance that is missing from a listing is not down',
        file: `${engine}/model/lost-quorum.ts`,
        find: 'candidates.length > 0 && ',
        put: '',
        test: [quorumTest, 'missing from a listing'],
      },
      {
        rule: 'the deadline of a query ends with the time limit',
        file: 'packages/member-probe/src/ask/member-deadline.ts',
        find: 'timing.remainingMs?.() ?? Infinity',
        put: 'Infinity',
        test: [limitTest, 'keeps the answers that it gets'],
      },
      {
        rule: 'a limited command observes once',
        file: `${operator}/rollout/time-limit.ts`,
        find: 'this.#observation ??= observe()',
        put: 'this.#observation = observe()',
        test: [limitTest, 'keeps the answers that it gets'],
      },
    ],
    callSites: [
      {
        rule: 'a run marks the survivor',
        file: `${engine}/perform/gather.ts`,
        find: 'return markLostQuorum(members, seen);',
        put: 'return seen;',
        test: [quorumTest, 'suggests a higher memberMs'],
      },
      {
        rule: 'a survivor gets no query that needs a quorum',
        file: `${described}/src/members/query.ts`,
        find: '(await isMajorityDown) === true',
        put: 'false',
        test: [kafkaTest, 'known to be down'],
      },
      {
        rule: 'status has a time limit',
        file: `${operator}/provisioned/rollout/open-run.ts`,
        find: 'timeLimit: session.timeLimit,',
        put: '',
        test: [limitTest, 'the same time limit'],
      },
    ],
  },
];
