import type { DataInvariant } from '../mutation.js';
import { cli } from './files.js';

/** Invariants that protect resources from Terraform, and Terraform's state from concurrent writers. */
export const terraformInvariants: readonly DataInvariant[] = [
  {
    id: 'terraform-guard',
    rules: [
      {
        rule: 'data volumes are protected',
        file: cli.guard,
        find: 'aws_ebs_volume:',
        put: 'removed:',
        test: [cli.guardTest, 'refuses to delete, replace or forget'],
      },
      {
        rule: 'network interfaces are protected',
        file: cli.guard,
        find: 'aws_network_interface:',
        put: 'removed:',
        test: [cli.guardTest, 'refuses to delete, replace or forget'],
      },
      {
        rule: 'a replacement counts as a loss',
        file: cli.guard,
        find: "|| change.action === 'replace'",
        put: '',
        test: [cli.guardTest, 'refuses to delete, replace or forget'],
      },
      {
        rule: 'a forbidden change stops the command',
        file: cli.refuseForbidden,
        find: 'forbidden.length === 0',
        put: 'true',
        test: [cli.guardCallsTest, 'of an existing cluster'],
      },
    ],
    callSites: [
      {
        rule: 'applyStack checks the plan',
        file: cli.applyStack,
        find: 'refuseForbidden(plan.changes, chosen.spec);',
        put: ';',
        test: [cli.guardCallsTest, 'of an existing cluster'],
      },
      {
        rule: 'applyStack checks the plan for kept volumes',
        file: cli.applyStack,
        find: '|| holdsData)',
        put: ')',
        test: [cli.guardCallsTest, 'kept from a destroyed cluster'],
      },
      {
        rule: 'the plan command checks the plan',
        file: cli.plan,
        find: 'refuseForbidden(changes, spec);',
        put: ';',
        test: [cli.guardCallsTest, 'the plan command refuses'],
      },
    ],
  },
  {
    id: 'terraform-lock',
    rules: [
      {
        rule: 'the owner must have exited',
        file: cli.terraformOwner,
        find: "&& stateOf(noted.by) === 'dead'",
        put: '',
        test: [cli.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'the lock must be the recorded one',
        file: cli.terraformOwner,
        find: '&& noted.id === id',
        put: '',
        test: [cli.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'a running Terraform process blocks the command',
        file: cli.refuseRunningTerraform,
        find: "stateOfOwner({ processes: others }) !== 'alive'",
        put: 'true',
        test: [cli.guardCallsTest, 'no stack is applied while'],
      },
    ],
    callSites: [
      {
        rule: 'LockRecord checks the recorded lock',
        file: cli.lockRecord,
        find: 'isStaleLock(this.#lock, id, this.#at.stateOf)',
        put: 'true',
        test: [cli.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'Stack checks the lock before it removes it',
        file: cli.stack,
        find: 'this.#notes.isStale(holder.id)',
        put: 'true',
        test: [cli.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'applyStack checks for a running Terraform process',
        file: cli.applyStack,
        find: 'await refuseRunningTerraform(session);',
        put: '',
        test: [cli.guardCallsTest, 'no stack is applied while'],
      },
      {
        rule: 'destroy checks for a running Terraform process',
        file: cli.destroy,
        find: 'await refuseRunningTerraform(session);',
        put: '',
        test: [cli.guardCallsTest, 'nothing is destroyed while'],
      },
    ],
  },
  {
    id: 'leftovers',
    rules: [
      {
        rule: 'nothing is removed while an instance exists',
        file: cli.orphans,
        find: 'remove.length > 0 && instances.length > 0',
        put: 'false',
        test: [cli.clearOrphansTest, 'while a machine runs whose network'],
      },
      {
        rule: 'data volumes are never removed',
        file: cli.orphans,
        find: "orphans.filter(({ kind }) => kind !== 'volume')",
        put: 'orphans',
        test: [cli.keptDataTest, 'reuses kept volumes'],
      },
      {
        rule: 'resources in the state are not leftovers',
        file: cli.orphans,
        find: '&& !known.has(id)',
        put: '',
        test: [cli.orphansTest, 'what the state knows is no orphan'],
      },
    ],
    callSites: [
      {
        rule: 'a lost state stops the command',
        file: cli.clearOrphans,
        find: 'judgeOrphans(things,',
        put: "judgeOrphans(things.filter(({ kind }) => kind !== 'instance'),",
        test: [cli.clearOrphansTest, 'while a machine runs whose network'],
      },
      {
        rule: 'applyStack checks for a lost state',
        file: cli.applyStack,
        find: 'await clearOrphans(session, state)',
        put: 'null',
        test: [cli.keptDataTest, 'Terraform is not started if its state was lost'],
      },
      {
        rule: 'planStack checks for a lost state',
        file: cli.applyStack,
        find: 'await findReclaimable(session, state)',
        put: 'null',
        test: [cli.keptDataTest, 'Terraform is not started if its state was lost'],
      },
    ],
  },
];
