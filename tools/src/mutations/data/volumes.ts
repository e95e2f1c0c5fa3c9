import type { DataInvariant } from '../mutation.js';
import { aws, operator, stacks } from './files.js';

/** The mutation tests for the invariants that protect data volumes, and the volume tags that a later `create` needs to reuse them. */
export const volumeInvariants: readonly DataInvariant[] = [
  {
    id: 'protected-volumes',
    rules: [
      {
        rule: 'volumes have prevent_destroy',
        file: stacks.dataVolumes,
        find: 'preventDestroy: protect',
        put: 'preventDestroy: false',
        test: [stacks.synthesiseTest, 'protects data volumes'],
      },
      {
        rule: 'volumes are encrypted',
        file: stacks.dataVolumes,
        find: 'encrypted: true',
        put: 'encrypted: false',
        test: [stacks.synthesiseTest, 'encrypts root and data'],
      },
    ],
    callSites: [
      {
        rule: 'the stack protects the volumes of a lasting environment',
        file: stacks.clusterStack,
        find: "const protect = spec.lifetime.kind === 'lasting';",
        put: 'const protect = false;',
        test: [stacks.synthesiseTest, 'protects data volumes'],
      },
    ],
  },
  {
    id: 'single-attachment',
    rules: [
      {
        rule: 'a Multi-Attach volume must be free before it is attached',
        file: aws.attach,
        find: 'volume.multiAttach !== true',
        put: 'true',
        test: [aws.attachmentsTest, 'a Multi-Attach volume is not attached'],
      },
    ],
    callSites: [
      {
        rule: 'the volume is checked before every attach',
        file: aws.attach,
        find: '?? refuseMismatch(volume, instance)',
        put: '',
        test: [aws.attachmentsTest, 'a Multi-Attach volume is not attached'],
      },
    ],
  },
  {
    id: 'destroy-keeps-data',
    rules: [
      {
        rule: 'a node’s volume counts as data',
        file: operator.clusterResources,
        find: "|| (kind === 'volume' && node !== undefined)",
        put: '',
        test: [operator.keptDataTest, 'destroy keeps volumes'],
      },
      {
        rule: 'a snapshot counts as data',
        file: operator.clusterResources,
        find: "kind === 'snapshot' ||",
        put: '',
        test: [operator.keptDataTest, 'destroy keeps volumes'],
      },
      {
        rule: 'an environment with a lasting resource is not a throwaway',
        file: operator.lifetime,
        find: 'deciding.some(({ expires }) => expires === undefined)',
        put: 'false',
        test: [operator.lifetimeTest, 'kept data stays permanent, whatever expiry is requested'],
      },
    ],
    callSites: [
      {
        rule: 'data is deleted only on request',
        file: operator.destroy,
        find: "session.operations.request.command === 'delete-data'",
        put: 'true',
        test: [operator.keptDataTest, 'destroy keeps volumes'],
      },
      {
        rule: 'the session takes the lifetime from existing resources',
        file: operator.openSession,
        find: 'await readLifetime(clients, clusterId(parts), config.expires)',
        put: "{ kind: 'throwaway', expires: config.expires }",
        test: [operator.expiryTest, 'does not make a lasting environment'],
      },
      {
        rule: 'the final clean-up skips data',
        file: operator.destroy,
        find: 'resources.filter((one) => !holdsData(one))',
        put: 'resources',
        test: [operator.keptDataTest, 'destroy keeps volumes'],
      },
      {
        rule: 'volumes are removed from the state before Terraform destroys it',
        file: operator.destroy,
        find: 'await stack.forget([...volumesIn(state).keys()]);',
        put: ';',
        test: [operator.destroyTest, 'Terraform plans before any instance is terminated'],
      },
    ],
  },
  {
    id: 'volume-block',
    rules: [
      {
        rule: 'a wrong block tag is corrected',
        file: operator.existingVolumes,
        find: 'tagOf(Tags, tagKeys.block) !== cidr',
        put: 'false',
        test: [operator.existingVolumesTest, 'names another block is corrected'],
      },
      {
        rule: 'a reused volume is tagged',
        file: operator.existingVolumes,
        find: '...Object.values(adopt),',
        put: '',
        test: [operator.existingVolumesTest, 'an imported volume is tagged with the current CIDR block'],
      },
    ],
    callSites: [
      {
        rule: 'applyStack tags the volumes',
        file: operator.applyStack,
        find: 'await tagVolumesWithBlock(',
        put: 'void (',
        test: [operator.keptDataTest, 'applying a stack corrects the block tag'],
      },
      {
        rule: 'destroy tags the volumes that it keeps',
        file: operator.destroy,
        find: 'await tagVolumesWithBlock(',
        put: 'void (',
        test: [operator.keptDataTest, 'destroy corrects the block tag'],
      },
      {
        rule: 'applyStack tags the volumes with their subnet and address',
        file: operator.applyStack,
        find: 'await tagVolumesWithPlacements(',
        put: 'void (',
        test: [operator.serviceAddressesTest, 'a reused volume is tagged'],
      },
    ],
  },
];
