/**
 * The phrases of Moult's output that integration tests wait for or check where there is no error code to match, each with the source file
 * that prints it. A unit test verifies that each file still contains its phrase, so a reworded message needs to be updated only here.
 */
export const phraseSources = {
  backupLoaded: ['running with the data of the backup', 'packages/operator/src/backup/restore-stages.ts'],
  backupStaged: ['has copied the backup beside its data', 'packages/operator/src/backup/restore-data.ts'],
  memberLoaded: ['has loaded the backup', 'packages/operator/src/backup/restore-data.ts'],
  sourceVerified: ['every node has verified', 'packages/operator/src/backup/restore-data.ts'],
  survivorChosen: ['the source is', 'packages/operator/src/backup/survivor-choice.ts'],
  survivorRead: ['is at log position', 'packages/operator/src/backup/survivor-choice.ts'],
  memberStopped: ['is stopped; its previous data', 'packages/operator/src/backup/restore-stages.ts'],
  roundTrips: ['round trips of', 'packages/operator/src/rollout/writes-line.ts'],
  halted: ['halted at', 'packages/operator/src/messages/describe-run-end.ts'],
  irreversible: ['cannot be rolled back', 'packages/operator/src/rollout/version-step.ts'],
  haltEvidence: ['seen:', 'packages/operator/src/messages/describe-run-end.ts'],
  planReused: ['using the plan that was shown', 'packages/operator/src/provisioned/stack/stack.ts'],
  nothingToDo: ['nothing to do:', 'packages/operator/src/rollout/upgrade.ts'],
  nothingToDestroy: ['nothing to destroy:', 'packages/operator/src/commands/destroy/run.ts'],
  noTerraformChanges: ['nothing to change', 'packages/operator/src/provisioned/stack/change-lines.ts'],
  terraformAdds: ['to add', 'packages/operator/src/provisioned/stack/change-lines.ts'],
  terraformProgress: ['resources done', 'packages/operator/src/provisioned/stack/progress.ts'],
  waitsForTerraform: [
    'when Terraform has applied its plan',
    'packages/operator/src/provisioned/stack/stack.ts',
  ],
  lockRemains: [
    'its lock remains, and the next command removes it',
    'packages/operator/src/provisioned/terraform/terraform.ts',
  ],
  staleLockRemoved: [
    'whose process has exited: removing the stale lock',
    'packages/operator/src/provisioned/stack/stack.ts',
  ],
  valueVerified: [
    'a value was written and read on every member',
    'packages/operator/src/provisioned/rollout/finish-creation.ts',
  ],
  valuesKept: ['values were verified on every member', 'packages/operator/src/commands/test-upgrade/run.ts'],
  settingChanged: ['from now on', 'packages/operator/src/provisioned/session/resolve-settings.ts'],
  orderUnknown: [
    'the order of nodes is known once Terraform has opened SSH to this machine',
    'packages/operator/src/provisioned/rollout/preview-stack.ts',
  ],
  noSshLogin: ['accepts no SSH login', 'packages/aws/src/guest/ssh-pool.ts'],
  memberUnreachable: ['does not answer', 'packages/operator/src/provisioned/rollout/summary.ts'],
  healthyVoters: ['are healthy voters', 'packages/operator/src/messages/leadership.ts'],
  healthyMember: ['healthy member', 'packages/operator/src/messages/role-names.ts'],
  stopRequested: ['press Ctrl-C again to stop now', 'packages/operator/src/messages/interrupts.ts'],
  stoppingNow: ['stopping now:', 'packages/operator/src/messages/interrupts.ts'],
  resuming: ['resuming', 'packages/operator/src/rollout/run-rollout.ts'],
  writesMeanwhile: ['writes during the run:', 'packages/operator/src/rollout/writes-line.ts'],
  instanceTerminated: ['is terminated', 'packages/operator/src/commands/destroy/terminate-instances.ts'],
  removalCommand: ['to remove it:', 'packages/operator/src/commands/test-create/run.ts'],
  noLeftovers: ['no resources of', 'packages/operator/src/commands/rehearse/throwaway.ts'],
  settingLost: ['is replaced,', 'packages/rolling-upgrade/src/plan/warnings.ts'],
  oldRootVolume: ['Its old root volume', 'packages/rolling-upgrade/src/decide/what-is-safe.ts'],
  loginRequired: [
    'members now require authentication',
    'packages/operator/src/provisioned/rollout/finish-creation.ts',
  ],
  secretRestored: [
    'was restored from the members',
    'packages/operator/src/provisioned/rollout/restore-shared-secret.ts',
  ],
  renewalUnfinished: [
    'The rotation of certificates and keys is not finished',
    'packages/operator/src/state/secrets-note.ts',
  ],
  renewalDone: [
    'every node has loaded the stored secrets',
    'packages/operator/src/commands/renew-certificates/run.ts',
  ],
  bothGossipKeys: [
    'every running agent accepts the old and the new gossip key',
    'packages/consul-probe/src/service/gossip-renewal.ts',
  ],
  bothAuthoritiesTrusted: [
    'the old and the new CAs are trusted',
    'packages/member-probe/src/certificates/renewal-stages.ts',
  ],
  newCertificatesInUse: [
    'the new certificates are in use',
    'packages/member-probe/src/certificates/renewal-stages.ts',
  ],
  serversTrustBoth: [
    'servers trust the old and the new CA',
    'packages/consul-probe/src/access/replace-authority.ts',
  ],
  serversHaveNewCertificates: [
    'servers use certificates from the new CA',
    'packages/consul-probe/src/access/replace-authority.ts',
  ],
  issuesFromNewAuthority: [
    'the new CA signs for applications',
    'packages/consul-probe/src/access/replace-authority.ts',
  ],
  oldAuthorityStillTrusted: [
    'Applications also trust the old CA until they get new files',
    'packages/consul-probe/src/service/authority-replacement.ts',
  ],
  rpcTlsStage: ['servers connect to each other', 'packages/consul-probe/src/service/rpc-tls.ts'],
  rpcTlsPlan: ['Every server is replaced twice', 'packages/consul-probe/src/service/rpc-tls.ts'],
  restartPending: ['needs a restart', 'packages/postgres-probe/src/driver/unsafe.ts'],
  conversionDowntime: [
    'writes are refused while pg_upgrade runs',
    'packages/postgres-probe/src/driver/rules.ts',
  ],
  rollbackLosesWrites: ['is lost to the cluster', 'packages/postgres-probe/src/driver/rules.ts'],

  rehearsalEndsCloud: ['stop the cloud', 'packages/rehearsal/src/rehearse/rehearse.ts'],
  rehearsalSearches: ['search for leftover resources', 'packages/rehearsal/src/rehearse/rehearse.ts'],
  hostTooBusy: ['this host was too busy to judge', 'packages/rehearsal/src/checks/speed.ts'],
  // Names of the checks in a rehearsal's report.
  checkWritesKept: ['no acknowledged write was lost', 'packages/operator/src/rollout/traffic/data-checks.ts'],
  checkLinearizable: ['the history is linearizable', 'packages/operator/src/rollout/traffic/data-checks.ts'],
  checkLoadedDataKept: [
    'the data written before the upgrade is on every member',
    'packages/rehearsal/src/checks/loaded.ts',
  ],
  checkClientsActive: [
    'clients sent traffic until the run ended',
    'packages/operator/src/rollout/traffic/clients-active.ts',
  ],
  checkMembersSampled: [
    'every member was sampled throughout the run',
    'packages/rehearsal/src/checks/sampling.ts',
  ],
  checkOneAtATime: [
    'no node was taken down while another was out',
    'packages/rehearsal/src/checks/one-at-a-time.ts',
  ],
  checkVersionOrder: [
    'members moved to the new version one by one, and none reverted',
    'packages/rehearsal/src/checks/versions.ts',
  ],
  noVersionChange: ['without a version change', 'packages/rehearsal/src/rehearse/both-images.ts'],
  checkMembership: ['no member left or joined the cluster', 'packages/rehearsal/src/checks/configuration.ts'],
  checkNoForcedDetach: ['no volume was detached by force', 'packages/rehearsal/src/checks/detach.ts'],
  checkHostMeasured: ['the load on this host was measured', 'packages/rehearsal/src/checks/host.ts'],
  checkConverged: [
    'the upgrade finished with no pending changes',
    'packages/rehearsal/src/scenario/upgrade.ts',
  ],
  checkNoLeftovers: ['no resources are left over', 'packages/rehearsal/src/checks/leftovers.ts'],
  checkNewInstances: ['every planned node has a new instance', 'packages/report/src/build/derived-checks.ts'],
  checkQuorum: ['the quorum held throughout', 'packages/rehearsal/src/checks/quorum-held.ts'],
  checkKept: ['every node kept its', 'packages/report/src/build/derived-checks.ts'],
  checkVersion: ['every member reports', 'packages/report/src/build/derived-checks.ts'],
  checkWritesAnswered: [
    'of the writes to in-service members were answered',
    'packages/rehearsal/src/checks/success.ts',
  ],
  checkOutage: ['passed without an acknowledged write', 'packages/rehearsal/src/checks/outage.ts'],
} as const;

type PhraseName = keyof typeof phraseSources;

/** The phrases by name. None contains a character that is special in a regular expression. */
export const phrases = Object.fromEntries(
  Object.entries(phraseSources).map(([name, [text]]) => [name, text]),
) as Readonly<Record<PhraseName, string>>;
