import type { DataInvariant } from '../mutation.js';
import { aws, operator } from './files.js';

/** Invariants that keep the addresses by which members know each other. */
export const addressInvariants: readonly DataInvariant[] = [
  {
    id: 'kept-addresses',
    rules: [
      {
        rule: 'a node gets its previous address',
        file: operator.chooseAddresses,
        find: 'if (use === undefined || isOurs) addresses[name] = address;',
        put: 'if (use === undefined || isOurs) continue;',
        test: [operator.chooseAddressesTest, 'a node keeps its previous address'],
      },
      {
        rule: 'an address that data needs is not substituted',
        file: operator.chooseAddresses,
        find: "kept?.hold === 'data'",
        put: 'false',
        test: [operator.chooseAddressesTest, 'a previous address that a foreign interface holds is reported'],
      },
      {
        rule: 'an address holder does not get a service address as its primary one',
        file: operator.findNetwork,
        find: '...Object.values(chosen.addresses),',
        put: '',
        test: [operator.serviceAddressesTest, 'each address holder is created'],
      },
      {
        rule: 'a new VPC gets the block of the kept data',
        file: operator.choosePlacement,
        find: '?? known ??',
        put: '??',
        test: [operator.keptDataTest, 'reuses kept volumes'],
      },
      {
        rule: 'data from a dedicated VPC is not moved to existing subnets',
        file: operator.choosePlacement,
        find: 'kept.places === undefined && kept.block !== null',
        put: 'false',
        test: [operator.serviceAddressesTest, 'data from a dedicated VPC'],
      },
    ],
    callSites: [
      {
        rule: 'findNetwork passes the kept addresses',
        file: operator.findNetwork,
        find: 'uses, kept, whose',
        put: 'uses, kept: null, whose',
        test: [operator.serviceAddressesTest, 'is created with the addresses of its kept data'],
      },
      {
        rule: 'findNetwork refuses an address that is in use',
        file: operator.findNetwork,
        find: 'chosen.taken.length > 0',
        put: 'false',
        test: [operator.findNetworkTest, 'a needed address that is taken is refused by name'],
      },
      {
        rule: 'choosePlacement passes the kept addresses',
        file: operator.choosePlacement,
        find: 'kept: kept.places ?? null',
        put: 'kept: null',
        test: [operator.serviceAddressesTest, 'is created with the addresses of its kept data'],
      },
      {
        rule: 'applyStack passes the kept data',
        file: 'packages/operator/src/provisioned/stack/fit-spec.ts',
        find: 'kept ?? undefined',
        put: 'undefined',
        test: [operator.keptDataTest, 'reuses kept volumes'],
      },
    ],
  },
  {
    id: 'foreign-addresses',
    rules: [
      {
        rule: 'an address in another environment is reported',
        file: aws.heldAddresses,
        find: 'use.environment !== site.environment ||',
        put: '',
        test: [aws.heldAddressesTest, 'is reported as taken, and is not moved'],
      },
      {
        rule: 'an address in another cluster is reported',
        file: aws.heldAddresses,
        find: '|| use.cluster !== site.cluster',
        put: '',
        test: [aws.heldAddressesTest, 'is reported as taken, and is not moved'],
      },
    ],
    callSites: [
      {
        rule: 'an address that is in use stops the command',
        file: operator.holdAddresses,
        find: 'taken.length > 0',
        put: 'false',
        test: [operator.serviceAddressesTest, 'applying a stack fails if'],
      },
      {
        rule: 'applyStack checks the addresses',
        file: operator.applyStack,
        find: 'await holdServiceAddresses(',
        put: 'void (',
        test: [operator.serviceAddressesTest, 'applying a stack fails if'],
      },
      {
        rule: 'resumeRun checks the addresses',
        file: 'packages/operator/src/provisioned/rollout/execute-on-stack.ts',
        find: 'await holdServiceAddresses(',
        put: 'void (',
        test: [operator.serviceAddressesTest, 'a run is not resumed if'],
      },
    ],
  },
];
