import type { DataInvariant } from '../mutation.js';
import { operator } from './files.js';

/** Invariants that keep the clusters of one account apart. */
export const clusterNameInvariants: readonly DataInvariant[] = [
  {
    id: 'cluster-names',
    rules: [
      {
        rule: 'a name cannot reach the SSM folders of another cluster',
        file: operator.clusterName,
        find: '!/-(access|outputs)/.test(name)',
        put: 'true',
        test: [operator.clusterNamesTest, 'a name that reaches another'],
      },
      {
        rule: 'a cluster without a record belongs to the service of its name',
        file: operator.clusterOwner,
        find: 'recorded ?? id.cluster',
        put: 'recorded ?? service',
        test: [operator.clusterNamesTest, 'belong to the recorded service'],
      },
      {
        rule: 'kept secrets count as a cluster',
        file: operator.clusterOwner,
        find: 'secrets.length > 0 ||',
        put: '',
        test: [operator.clusterNamesTest, 'belong to the recorded service'],
      },
      {
        rule: 'two clusters cannot share resource names',
        file: operator.refuseNameClash,
        find: 'if (name === undefined) continue;',
        put: 'continue;',
        test: [operator.clusterNamesTest, 'if its resource names are taken'],
      },
    ],
    callSites: [
      {
        rule: 'the configuration validates the name',
        file: operator.config,
        find: 'clusterNameSchema.exactOptional()',
        put: 'z.string().exactOptional()',
        test: [operator.clusterNamesTest, 'a name that reaches another'],
      },
      {
        rule: 'a command refuses the name of another built-in service',
        file: operator.byRelease,
        find: 'refuseReservedName(config, invocation);',
        put: '',
        test: [operator.clusterNamesTest, 'another built-in service'],
      },
      {
        rule: 'openSession checks the service',
        file: operator.openSession,
        find: 'await refuseOtherService(storesOf(session), parts.release.service.name);',
        put: '',
        test: [operator.expiryTest, 'refused on a cluster of another service'],
      },
      {
        rule: 'applyStack claims the name under the lease',
        file: operator.applyStack,
        find: 'await claimCluster(stores, session.release.service.name);',
        put: '',
        test: [operator.clusterNamesTest, 'has claimed since the session opened'],
      },
      {
        rule: 'a creation checks for clashing names',
        file: operator.clearOrphans,
        find: 'refuseNameClash({ environment, cluster }, listed);',
        put: '',
        test: [operator.clusterNamesTest, 'if its resource names are taken'],
      },
    ],
  },
];
