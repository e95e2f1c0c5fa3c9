// The files that the mutation tables refer to. When a file moves, only its entry here changes.

/** Files of `packages/cli`. */
export const cli = inFolder('packages/cli/src', {
  adopt: 'adopted/adopt.ts',
  adoptTest: 'adopted/adopt.test.ts',
  adoptedRun: 'adopted/adopted-run.ts',
  adoptedSafetyTest: 'adopted/data-safety.test.ts',
  applyStack: 'commands/apply-stack.ts',
  checkImage: 'adopted/trial.ts',
  chooseAddresses: 'session/choose-addresses.ts',
  chooseAddressesTest: 'session/choose-addresses.test.ts',
  choosePlacement: 'session/choose-placement.ts',
  clearOrphans: 'stack/clear-orphans.ts',
  clearOrphansTest: 'stack/clear-orphans.test.ts',
  clusterResources: 'commands/cluster-resources.ts',
  confirmWriteLoss: 'rollout/confirm-write-loss.ts',
  confirmWriteLossTest: 'rollout/confirm-write-loss.test.ts',
  consulForClients: 'service/consul-for-clients.ts',
  consulForClientsTest: 'service/consul-for-clients.test.ts',
  currentRun: 'rollout/current-run.ts',
  destroy: 'commands/destroy.ts',
  destroyTest: 'commands/destroy.test.ts',
  ensureSecrets: 'stack/ensure-secrets.ts',
  ensureSecretsTest: 'stack/ensure-secrets.test.ts',
  existingVolumes: 'stack/existing-volumes.ts',
  existingVolumesTest: 'stack/existing-volumes.test.ts',
  expiryTest: 'commands/expiry.test.ts',
  findNetwork: 'session/find-network.ts',
  findNetworkTest: 'session/find-network.test.ts',
  findObstacles: 'adopted/find-obstacles.ts',
  findObstaclesTest: 'adopted/find-obstacles.test.ts',
  finishCreation: 'commands/finish-creation.ts',
  guard: 'terraform/guard.ts',
  guardCallsTest: 'commands/terraform-guard.test.ts',
  guardTest: 'terraform/terraform.test.ts',
  heldLease: 'stack/held-lease.ts',
  heldLeaseTest: 'stack/held-lease.test.ts',
  holdAddresses: 'stack/hold-addresses.ts',
  keptDataTest: 'commands/kept-data.test.ts',
  keptSnapshots: 'rollout/kept-snapshots.ts',
  keptSnapshotsTest: 'rollout/kept-snapshots.test.ts',
  leaseCallsTest: 'commands/cluster-lease.test.ts',
  lifetime: 'session/lifetime.ts',
  lifetimeTest: 'session/lifetime.test.ts',
  lockRecord: 'stack/lock-record.ts',
  lostSecretsTest: 'commands/lost-secrets.test.ts',
  moveRootData: 'adopted/move-root-data.ts',
  newRunTest: 'rollout/new-run.test.ts',
  oldSnapshots: 'adopted/old-snapshots.ts',
  oldSnapshotsTest: 'adopted/old-snapshots.test.ts',
  openSession: 'session/open-session.ts',
  orphans: 'stack/orphans.ts',
  orphansTest: 'stack/orphans.test.ts',
  plan: 'commands/plan.ts',
  planAdoptedRollout: 'adopted/plan-adopted-rollout.ts',
  postgresService: 'service/postgres-service.ts',
  recheckInstances: 'adopted/recheck-instances.ts',
  recheckInstancesTest: 'adopted/recheck-instances.test.ts',
  refuseForbidden: 'stack/refuse-forbidden.ts',
  refuseRunningTerraform: 'stack/refuse-running-terraform.ts',
  renewPasswords: 'commands/renew-passwords.ts',
  renewPasswordsTest: 'commands/renew-passwords.test.ts',
  restoreSharedSecret: 'commands/restore-shared-secret.ts',
  restoreSharedSecretTest: 'commands/restore-shared-secret.test.ts',
  resumeRun: 'commands/resume-run.ts',
  rollOut: 'commands/roll-out.ts',
  runRollout: 'rollout/run-rollout.ts',
  serviceAddressesTest: 'commands/service-addresses.test.ts',
  sharedGossipKey: 'service/shared-gossip-key.ts',
  sharedGossipKeyTest: 'service/shared-gossip-key.test.ts',
  stack: 'stack/stack.ts',
  stackTest: 'stack/stack.test.ts',
  surveyMachines: 'adopted/survey/machines.ts',
  surveyMachinesTest: 'adopted/survey/machines.test.ts',
  sweep: 'commands/sweep.ts',
  sweepTest: 'commands/sweep.test.ts',
  terraformOwner: 'stack/terraform-owner.ts',
  userData: 'adopted/survey/user-data.ts',
  userDataTest: 'adopted/survey/user-data.test.ts',
  withAdoptedLease: 'adopted/with-adopted-lease.ts',
  withAdoptedLeaseTest: 'adopted/with-adopted-lease.test.ts',
  withClusterLease: 'stack/with-cluster-lease.ts',
  withClusterLeaseTest: 'stack/with-cluster-lease.test.ts',
  writeSecrets: 'commands/write-secrets.ts',
});

/** Files of `packages/aws`. */
export const aws = inFolder('packages/aws/src', {
  attach: 'ec2/attach.ts',
  attachmentsTest: 'ec2/attachments.test.ts',
  clientAgentsTest: 'environment/client-agents.test.ts',
  cloud: 'observe/cloud.ts',
  clusterInstances: 'environment/cluster-instances.ts',
  conditionalWritesTest: 's3/conditional-writes.test.ts',
  currentRun: 's3/current-run.ts',
  foreignResources: 'environment/foreign-resources.ts',
  gated: 'calls/gated.ts',
  gatedTest: 'calls/gated.test.ts',
  heldAddresses: 'environment/held-addresses.ts',
  heldAddressesTest: 'environment/held-addresses.test.ts',
  journal: 's3/journal.ts',
  lease: 's3/lease.ts',
  leaseTest: 's3/lease.test.ts',
  objects: 's3/objects.ts',
  policy: 'permissions/operator-policy.ts',
  policyTest: 'permissions/operator-policy.test.ts',
  resources: 'environment/resources.ts',
  tags: 'ec2/tags.ts',
});

/** Files of `packages/etcd-probe`. */
export const etcd = inFolder('packages/etcd-probe/src', {
  ensureSecrets: 'secrets/ensure-etcd-secrets.ts',
  ensureSecretsTest: 'secrets/ensure-etcd-secrets.test.ts',
  passwords: 'secrets/passwords.ts',
  passwordsTest: 'secrets/passwords.test.ts',
});

/** Files of `packages/consul-probe`. */
export const consul = inFolder('packages/consul-probe/src', {
  accessTest: 'access/access.test.ts',
  secrets: 'access/secrets.ts',
});

/** Files of `infra/cluster-stack`. */
export const stacks = inFolder('infra/cluster-stack/src', {
  clusterStack: 'cluster-stack.ts',
  dataVolumes: 'data-volumes.ts',
  synthesiseTest: 'synthesise.test.ts',
});

function inFolder<Name extends string>(
  folder: string,
  files: Readonly<Record<Name, string>>,
): Readonly<Record<Name, string>> {
  const entries = Object.entries<string>(files).map(([name, file]) => [name, `${folder}/${file}`]);
  return Object.fromEntries(entries) as Record<Name, string>;
}
