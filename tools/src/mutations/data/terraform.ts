import type { DataInvariant } from '../mutation.js';
import { operator } from './files.js';

/** Invariants that protect resources from Terraform, and Terraform's state from concurrent writers. */
export const terraformInvariants: readonly DataInvariant[] = [
  {
    id: 'terraform-guard',
    rules: [
      {
        rule: 'data volumes are protected',
        file: operator.guard,
        find: 'aws_ebs_volume:',
        put: 'removed:',
        test: [operator.guardTest, 'refuses to delete, replace or forget'],
      },
      {
        rule: 'network interfaces are protected',
        file: operator.guard,
        find: 'aws_network_interface:',
        put: 'removed:',
        test: [operator.guardTest, 'refuses to delete, replace or forget'],
      },
      {
        rule: 'a replacement counts as a loss',
        file: operator.guard,
        find: "|| change.action === 'replace'",
        put: '',
        test: [operator.guardTest, 'refuses to delete, replace or forget'],
      },
      {
        rule: 'a forbidden change stops the command',
        file: operator.refuseForbidden,
        find: 'forbidden.length === 0',
        put: 'true',
        test: [operator.guardCallsTest, 'of an existing cluster'],
      },
    ],
    callSites: [
      {
        rule: 'applyStack checks the plan',
        file: operator.applyStack,
        find: 'refuseForbidden(plan.changes, chosen.spec);',
        put: ';',
        test: [operator.guardCallsTest, 'of an existing cluster'],
      },
      {
        rule: 'applyStack checks the plan for kept volumes',
        file: operator.applyStack,
        find: '|| holdsData)',
        put: ')',
        test: [operator.guardCallsTest, 'kept from a destroyed cluster'],
      },
      {
        rule: 'the plan command checks the plan',
        file: operator.previewStack,
        find: 'refuseForbidden(changes, spec);',
        put: ';',
        test: [operator.guardCallsTest, 'the plan command refuses'],
      },
    ],
  },
  {
    id: 'terraform-lock',
    rules: [
      {
        rule: 'the owner must have exited',
        file: operator.terraformOwner,
        find: "&& stateOf(noted.by) === 'dead'",
        put: '',
        test: [operator.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'the lock must be the recorded one',
        file: operator.terraformOwner,
        find: '&& noted.id === id',
        put: '',
        test: [operator.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'a running Terraform process blocks the command',
        file: operator.refuseRunningTerraform,
        find: "stateOfOwner({ processes: others }) !== 'alive'",
        put: 'true',
        test: [operator.guardCallsTest, 'no stack is applied while'],
      },
    ],
    callSites: [
      {
        rule: 'LockRecord checks the recorded lock',
        file: operator.lockRecord,
        find: 'isStaleLock(this.#lock, id, this.#at.stateOf)',
        put: 'true',
        test: [operator.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'Stack checks the lock before it removes it',
        file: operator.stack,
        find: 'this.#notes.isStale(holder.id)',
        put: 'true',
        test: [operator.stackTest, 'a state lock is not removed'],
      },
      {
        rule: 'applyStack checks for a running Terraform process',
        file: operator.applyStack,
        find: 'await refuseRunningTerraform(stores.records, session.hints);',
        put: '',
        test: [operator.guardCallsTest, 'no stack is applied while'],
      },
      {
        rule: 'destroy checks for a running Terraform process',
        file: operator.destroy,
        find: 'await refuseRunningTerraform(recordsOf(session), session.hints);',
        put: '',
        test: [operator.guardCallsTest, 'nothing is destroyed while'],
      },
    ],
  },
  {
    id: 'leftovers',
    rules: [
      {
        rule: 'nothing is removed while an instance exists',
        file: operator.orphans,
        find: 'remove.length > 0 && instances.length > 0',
        put: 'false',
        test: [operator.clearOrphansTest, 'if an instance runs in a network that is not in the state'],
      },
      {
        rule: 'data volumes are never removed',
        file: operator.orphans,
        find: "orphans.filter(({ kind }) => kind !== 'volume')",
        put: 'orphans',
        test: [operator.keptDataTest, 'reuses kept volumes'],
      },
      {
        rule: 'resources in the state are not leftovers',
        file: operator.orphans,
        find: '&& !known.has(id)',
        put: '',
        test: [operator.orphansTest, 'resources in the state, and those of the engine'],
      },
    ],
    callSites: [
      {
        rule: 'a lost state stops the command',
        file: operator.clearOrphans,
        find: 'judgeOrphans(resources,',
        put: "judgeOrphans(resources.filter(({ kind }) => kind !== 'instance'),",
        test: [operator.clearOrphansTest, 'if an instance runs in a network that is not in the state'],
      },
      {
        rule: 'applyStack checks for a lost state',
        file: operator.applyStack,
        find: 'await clearOrphans(session, state)',
        put: 'null',
        test: [operator.keptDataTest, 'Terraform is not started if its state was lost'],
      },
      {
        rule: 'planStack checks for a lost state',
        file: operator.applyStack,
        find: 'await findReclaimable(session, state)',
        put: 'null',
        test: [operator.keptDataTest, 'Terraform is not started if its state was lost'],
      },
    ],
  },
];
