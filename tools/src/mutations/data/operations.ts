import type { DataInvariant } from '../mutation.js';

const operator = 'packages/operator/src';
const admission = `${operator}/commands/admission.test.ts`;
const collisions = `${operator}/commands/collisions.test.ts`;
const settings = `${operator}/commands/apply/settings-change.test.ts`;
const published = `${operator}/provisioned/rollout/publish-resize.test.ts`;
const postgres = 'packages/postgres-probe/src/service';
const accessTests = `${postgres}/access.test.ts`;

/** Invariants of operations that meet on one cluster. The cells of the admission table are covered by the simulated operator. */
export const operationInvariants: readonly DataInvariant[] = [
  {
    id: 'admission',
    rules: [
      {
        rule: 'a command is admitted again under its lease',
        file: `${operator}/state/with-operation.ts`,
        find: 'await admitCommand(scope, { isLeased: true }); return',
        put: 'return',
        test: [admission, 'admitted again under the lease'],
      },
      {
        rule: 'stored settings refuse a switchover',
        file: `${operator}/state/rules.ts`,
        find: 'change.isStored ?',
        put: 'false ?',
        test: [`${operator}/commands/apply/settings-change.test.ts`, 'refused under the lease'],
      },
      {
        rule: 'an old rotation is recognized',
        file: `${operator}/state/unfinished.ts`,
        find: 'note === null || isSettled(note) ?',
        put: 'true ?',
        test: [admission, 'without its purpose'],
      },
      {
        rule: 'a later finalization is abandoned only for older data',
        file: `${operator}/state/finalization-record.ts`,
        find: 'Date.parse(from) >= Date.parse(begun.at)',
        put: 'false',
        test: [collisions, 'from after the beginning'],
      },
      {
        rule: 'an aborted rotation is not rolled back',
        file: `${operator}/rollout/recovery-command.ts`,
        find: '|| keepsVersion(record)) return',
        put: ') return',
        test: [collisions, 'after an aborted rotation'],
      },
    ],
    callSites: [
      {
        rule: 'a switchover asks whether settings are stored',
        file: `${operator}/state/admit.ts`,
        find: 'no, yes, unstored, yes]',
        put: 'no, yes, yes, yes]',
        test: [`${operator}/commands/apply/settings-change.test.ts`, 'refused under the lease'],
      },
      {
        rule: 'an apply resumes only a run of its own definition',
        file: `${operator}/provisioned/rollout/provisioned-cluster.ts`,
        find: 'command, { hasOtherDefinition })',
        put: 'command)',
        test: [collisions, 'does not finish a repair'],
      },
      {
        rule: 'an apply resumes only a resize to its own size',
        file: `${operator}/provisioned/rollout/provisioned-cluster.ts`,
        find: ', { nodes: resize.to })',
        put: ')',
        test: [collisions, 'resize to another size'],
      },
      {
        rule: 'an apply that rolls out new secrets is a rotation',
        file: `${operator}/rollout/run-rollout.ts`,
        find: '() => readSecretsNote(records)',
        put: '() => Promise.resolve(null)',
        test: [collisions, 'aborted rotation is not rolled back'],
      },
      {
        rule: 'a run is admitted again under the lease of the engine',
        file: `${operator}/rollout/run-rollout.ts`,
        find: 'guardDeployment(cluster, deployment, rollout, verification)',
        put: 'deployment',
        test: [collisions, 'during the prompt of a rebuild'],
      },
      {
        rule: 'a restore fences earlier plans',
        file: `${operator}/backup/restore-run.ts`,
        find: 'await fenceRuns(',
        put: 'void (',
        test: [collisions, 'planned before a restore'],
      },
      {
        rule: 'a restore updates the records of its data',
        file: `${operator}/backup/restore-run.ts`,
        find: 'await updateRestoredRecords(',
        put: 'void (',
        test: [collisions, 'from before an unfinished finalization'],
      },
      {
        rule: 'a halt of a rotation advises no rollback',
        file: `${operator}/rollout/run-rollout.ts`,
        find: 'omitRollback(end, record)',
        put: 'end',
        test: [collisions, 'a halted rotation'],
      },
      {
        rule: 'enabling authentication takes the lease',
        file: `${operator}/commands/access/run.ts`,
        find: "withClusterLease(session, () => given.enable(place, 'now'))",
        put: "given.enable(place, 'now')",
        test: [admission, 'admitted again under the lease'],
      },
      {
        rule: 'execute admits the row that a command declares',
        file: `${operator}/commands/execute.ts`,
        find: 'admitCommand(session.operations, { otherRows })',
        put: 'admitCommand(session.operations, { kinds: [] })',
        test: [admission, 'a command that declares'],
      },
    ],
  },
  {
    id: 'settings-gates',
    rules: [
      {
        rule: 'the window is checked again after hooks',
        file: `${operator}/commands/apply/settings-gates.ts`,
        find: '[...due, ...expiring]',
        put: 'due',
        test: [settings, 'outlasted it'],
      },
      {
        rule: 'a resume approves one restart',
        file: `${operator}/state/settings-record.ts`,
        find: '|| isUsed ?',
        put: '?',
        test: [settings, 'each resume approves one restart'],
      },
      {
        rule: 'members are observed again after the checks',
        file: `${operator}/commands/apply/settings-restarts.ts`,
        find: 'gates.length === 0 ? step',
        put: 'true ? step',
        test: [settings, 'failed during the checks'],
      },
    ],
    callSites: [
      {
        rule: 'a failed restart halts the change',
        file: `${operator}/commands/apply/settings-restarts.ts`,
        find: 'throw await recordHalt(leased, error);',
        put: 'throw error;',
        test: [settings, 'a failed restart'],
      },
      {
        rule: 'apply passes the checks',
        file: `${operator}/commands/apply/provisioned-change.ts`,
        find: "isNew ? 'exempt' : 'planned'",
        put: "'exempt'",
        test: [settings, 'a closed window'],
      },
      {
        rule: 'the checks after a restart run',
        file: `${operator}/commands/apply/settings-restarts.ts`,
        find: 'await verifyRestart(restarting, gates, step === null)',
        put: 'true',
        test: [settings, 'a killed change'],
      },
      {
        rule: 'a rollback is exempt',
        file: `${operator}/commands/rollback/run.ts`,
        find: "'exempt'",
        put: "'planned'",
        test: [settings, 'restarts of a rollback'],
      },
      {
        rule: 'a restore is exempt',
        file: `${operator}/commands/restore/run.ts`,
        find: "'exempt'",
        put: "'planned'",
        test: [settings, 'restarts of a restore'],
      },
    ],
  },
  {
    id: 'published-members',
    rules: [
      {
        rule: 'a leaving node is published until it has stopped',
        file: `${operator}/provisioned/rollout/published-nodes.ts`,
        find: 'to + remaining.length',
        put: 'to',
        test: [published, 'withdraws no address'],
      },
      {
        rule: 'a node that can lead is published before it joins',
        file: `${operator}/provisioned/rollout/published-nodes.ts`,
        find: 'needsLeader ? subjects',
        put: 'false ? subjects',
        test: [published, 'every member that runs'],
      },
      {
        rule: 'a node that can lead has DNS records from the start',
        file: `${operator}/provisioned/rollout/published-nodes.ts`,
        find: 'Math.max(members, to)',
        put: 'members',
        test: [published, 'every possible leader'],
      },
    ],
    callSites: [
      {
        rule: 'the first apply withdraws no DNS record',
        file: `${operator}/commands/apply/resize-change.ts`,
        find: '{ to: wanted.definition.nodes }, stack.nodes.length',
        put: '{ to: wanted.definition.nodes }, wanted.definition.nodes',
        test: [published, 'every possible leader'],
      },
      {
        rule: 'the parameters follow the run',
        file: 'packages/operator/src/provisioned/rollout/execute-on-stack.ts',
        find: 'publishMembers(session, description, opened.ports)',
        put: 'opened.ports',
        test: [published, 'every member that runs'],
      },
      {
        rule: 'a stopped resize updates its DNS records',
        file: `${operator}/provisioned/rollout/stack-target.ts`,
        find: 'await publishStoppedResize(session, description);',
        put: ';',
        test: [published, 'pauses half-way'],
      },
    ],
  },
  {
    id: 'application-roles',
    rules: [
      {
        rule: "an operator's role is not taken over",
        file: `${postgres}/access-rules.ts`,
        find: "if (role === 'other')",
        put: 'if (false)',
        test: [accessTests, 'what Moult did not create'],
      },
      {
        rule: "an operator's database is not taken over",
        file: `${postgres}/access-rules.ts`,
        find: "owner === null || (owner === database && role === 'moult')",
        put: 'true',
        test: [accessTests, 'what Moult did not create'],
      },
      {
        rule: 'a reserved name is no database of an application',
        file: `${postgres}/access-rules.ts`,
        find: 'reservedName.test(database)',
        put: 'false',
        test: [accessTests, 'a reserved or malformed name'],
      },
      {
        rule: 'only a verifier reaches PostgreSQL',
        file: `${postgres}/application-roles.ts`,
        find: 'escapeLiteral(verifier)',
        put: 'escapeLiteral(password)',
        test: [accessTests, 'in no statement or secret'],
      },
      {
        rule: "an application's database is closed to others",
        file: `${postgres}/application-roles.ts`,
        find: 'open.length > 0',
        put: 'false',
        test: [accessTests, 'closed to other roles'],
      },
    ],
    callSites: [
      {
        rule: 'issuing checks the name',
        file: `${postgres}/access.ts`,
        find: 'problem !== null',
        put: 'false',
        test: [accessTests, 'a reserved or malformed name'],
      },
      {
        rule: 'issuing checks for a conflict',
        file: `${postgres}/access.ts`,
        find: 'conflict !== null',
        put: 'false',
        test: [accessTests, 'what Moult did not create'],
      },
      {
        rule: 'revoking ends the open sessions',
        file: `${postgres}/access.ts`,
        find: 'await terminateEverywhere(primary.reach, roles)',
        put: '[]',
        test: [accessTests, 'ends its sessions'],
      },
    ],
  },
];
