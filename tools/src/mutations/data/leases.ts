import type { DataInvariant } from '../mutation.js';
import { aws, operator } from './files.js';

/** Replaces `withClusterLease`: runs the work without taking the lease. */
const withoutLease =
  '((session, work) => work({ session, signals: { leave: session.interrupts.first, stop: session.interrupts.second }, still: async () => {} }))';

/** Invariants that allow only one runner at a time to change a cluster. */
export const leaseInvariants: readonly DataInvariant[] = [
  {
    id: 'lease',
    rules: [
      {
        rule: 'work stops when the lease is lost',
        file: operator.heldLease,
        find: 'this.#lose(answer.by);',
        put: ';',
        test: [operator.heldLeaseTest, 'a process that slept past the lease'],
      },
      {
        rule: 'an expired lease is renewed before the next request',
        file: operator.heldLease,
        find: 'if (this.#hasRunOut()) await this.#renew();',
        put: '',
        test: [operator.heldLeaseTest, 'a process that slept past the lease'],
      },
      {
        rule: 'each request waits for the lease check',
        file: aws.gated,
        find: 'await gate();',
        put: '',
        test: [aws.gatedTest, 'a call waits for the gate'],
      },
    ],
    callSites: [
      {
        rule: 'withClusterLease gates the clients',
        file: operator.withClusterLease,
        find: 'gated(session.clients, still)',
        put: 'session.clients',
        test: [operator.withClusterLeaseTest, 'the clients of a runner that has lost the lease send no more'],
      },
      {
        rule: 'withAdoptedLease gates the clients',
        file: operator.withAdoptedLease,
        find: 'gated(clients, still)',
        put: 'clients',
        test: [operator.withAdoptedLeaseTest, 'a runner that has lost the lease creates no volume'],
      },
      {
        rule: 'Terraform checks the lease before it starts',
        file: operator.stack,
        find: 'mayStart: still,',
        put: '',
        test: [operator.stackTest, 'after the lease was lost'],
      },
      {
        rule: 'applyStack takes the lease',
        file: operator.applyStack,
        find: 'await withClusterLease(',
        put: `await ${withoutLease}(`,
        test: [operator.leaseCallsTest, 'does nothing while another runner holds the lease'],
      },
      {
        rule: 'planStack takes the lease',
        file: operator.applyStack,
        find: 'return withClusterLease(',
        put: `return ${withoutLease}(`,
        test: [operator.leaseCallsTest, 'does nothing while another runner holds the lease'],
      },
      {
        rule: 'destroy takes the lease',
        file: operator.destroy,
        find: 'withClusterLease(session, (leased) => takeDown(',
        put: `${withoutLease}(session, (leased) => takeDown(`,
        test: [operator.leaseCallsTest, 'does nothing while another runner holds the lease'],
      },
      {
        rule: 'clearing the run pointer takes the lease',
        file: operator.destroy,
        find: 'await withClusterLease(',
        put: `await ${withoutLease}(`,
        test: [operator.leaseCallsTest, 'does nothing while another runner holds the lease'],
      },
      {
        rule: 'ensureSecrets takes the lease',
        file: operator.ensureSecrets,
        find: 'withClusterLease(',
        put: `${withoutLease}(`,
        test: [operator.leaseCallsTest, 'does nothing while another runner holds the lease'],
      },
      {
        rule: 'restoreSharedSecret takes the lease',
        file: operator.restoreSharedSecret,
        find: 'withClusterLease(',
        put: `${withoutLease}(`,
        test: [operator.leaseCallsTest, 'does nothing while another runner holds the lease'],
      },
      {
        rule: 'writeSecrets takes the lease',
        file: operator.writeSecrets,
        find: 'withClusterLease(',
        put: `${withoutLease}(`,
        test: [operator.leaseCallsTest, 'does nothing while another runner holds the lease'],
      },
      {
        rule: 'renewPasswords takes the lease',
        file: operator.renewPasswords,
        find: 'withClusterLease(',
        put: `${withoutLease}(`,
        test: [operator.renewPasswordsTest, 'passwords are rotated under the cluster'],
      },
      {
        rule: 'moveRootData takes the lease',
        file: operator.moveRootData,
        find: 'withAdoptedLease(',
        put: '((account, _, work) => work(account, () => Promise.reject(new Error())))(',
        test: [operator.adoptedSafetyTest, 'while another runner holds the lease'],
      },
      {
        rule: 'checkImage takes the lease',
        file: operator.checkImage,
        find: 'withAdoptedLease(',
        put: '((account, _, work) => work(account))(',
        test: [operator.withAdoptedLeaseTest, 'a second image check of the same cluster is refused'],
      },
    ],
  },
  {
    id: 'single-writer',
    rules: [
      {
        rule: 'a new object is written only if it is absent',
        file: aws.objects,
        find: "{ IfNoneMatch: '*' }",
        put: '{}',
        test: [aws.conditionalWritesTest, 'append the same journal entry'],
      },
      {
        rule: 'an object is replaced only if it is unchanged',
        file: aws.objects,
        find: '{ IfMatch: condition.etag }',
        put: '{}',
        test: [aws.leaseTest, 'exactly one of many runners acquires an expired'],
      },
      {
        rule: 'a lease is not taken before it expires',
        file: aws.lease,
        find: 'this.#leftOf(current, stored) > 0',
        put: 'false',
        test: [aws.leaseTest, 'a holder considers its lease expired before'],
      },
    ],
    callSites: [
      {
        rule: 'the journal reports a lost race',
        file: aws.journal,
        find: "outcome === 'failed'",
        put: 'false',
        test: [aws.conditionalWritesTest, 'append the same journal entry'],
      },
      {
        rule: 'the lease reports a lost race',
        file: aws.lease,
        find: "outcome === 'written'",
        put: 'true',
        test: [aws.leaseTest, 'exactly one of many runners acquires an expired'],
      },
      {
        rule: 'only the holder renews a lease',
        file: aws.lease,
        find: 'if (!isFor(current, held)) return this.#taken(current, stored);',
        put: '',
        test: [aws.conditionalWritesTest, 'a former holder'],
      },
      {
        rule: 'only the holder releases a lease',
        file: aws.lease,
        find: 'if (!isFor(current, held)) return;',
        put: '',
        test: [aws.conditionalWritesTest, 'a former holder'],
      },
    ],
  },
  {
    id: 'single-run',
    rules: [
      {
        rule: 'the pointer moves only by compare-and-set',
        file: aws.currentRun,
        find: "written === 'written'",
        put: 'true',
        test: [operator.newRunTest, 'only the first of two runs'],
      },
      {
        rule: 'a run that lost the race writes no entry',
        file: operator.currentRun,
        find: "(await begin()) === 'taken'",
        put: "(await begin()) === 'never'",
        test: [operator.newRunTest, 'only the first of two runs'],
      },
    ],
    callSites: [
      {
        rule: 'a new journal moves the pointer first',
        file: operator.currentRun,
        find: 'return onceBegun(',
        put: 'return ((journal) => journal)(',
        test: [operator.newRunTest, 'only the first of two runs'],
      },
      {
        rule: 'a run of an adopted cluster uses that journal',
        file: operator.executeRun,
        find: 'journal ?? ports.journal',
        put: 'ports.journal',
        test: [operator.adoptedSafetyTest, 'does not begin if another one began'],
      },
      {
        rule: 'a rollout uses that journal',
        file: operator.runRollout,
        find: '{ ...next, plan,',
        put: '{ ...next, journal: journalOf(records, next.run), plan,',
        test: [operator.newRunTest, 'a rollout does not begin if'],
      },
      {
        rule: 'newRun compares with the pointer that was read for the plan',
        file: operator.currentRun,
        find: 'after: after.pointer',
        put: 'after: { record: null, etag: null }',
        test: [operator.newRunTest, 'only the first of two runs'],
      },
    ],
  },
];
