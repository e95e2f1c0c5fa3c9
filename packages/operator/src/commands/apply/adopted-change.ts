import { CommandFailed } from '@moult/service';
import { checkImage } from '../../adopted/check-image.js';
import { chooseAdoptedImage } from '../../adopted/choose-image.js';
import { type AdoptedOptions } from '../../adopted/managed-adopted.js';
import { runRecordsOf } from '../../adopted/with-adopted-lease.js';
import { type Adopted, withManagedAdopted } from '../../adopted/with-managed.js';
import { removeRehearsalRecord, writeRehearsalRecord } from '../../definition/rehearsal-record.js';
import { digestOf } from '../../definition/resolved.js';
import { moultBuild } from '../../definition/moult-build.js';
import { cautionLine } from '../../messages/plan-lines.js';
import { observeCurrentRun } from '../../state/current-run.js';
import { adoptedBackups } from '../../rollout/backup-choice.js';
import type { ManagedCluster } from '../../rollout/managed-cluster.js';
import { planCluster } from '../../rollout/plan.js';
import { isOngoing } from '../../rollout/situation.js';
import { upgradeCluster } from '../../rollout/upgrade.js';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { formatRequest, isPlannedRequest, readGroupRequest } from '../../adopted/group/group-request.js';
import { findImageChange, type ImageChange } from '../../definition/verified-upgrade.js';
import { decideAction } from '../../rollout/admit-action.js';
import { versionStep } from '../../rollout/version-step.js';
import { type DefinedCluster, requireAccount } from '../../locate/defined-cluster.js';
import { type Change, overrideCaution } from './plan-and-apply.js';
import { findDescriptionDigest } from './rehearsal-gate.js';
import type { PlanBasis } from './saved-plan.js';

function identityOf({ account, cluster: record }: Adopted): string {
  return [account.id, account.region, record.name].join('/');
}

/**
 * Checks that a definition describes the adopted cluster that it names.
 * @throws {CommandFailed} (4)
 */
export function requireAdoptedAs(cluster: DefinedCluster, { account, cluster: record }: Adopted): void {
  requireAccount(cluster, account.id);
  const { name } = cluster.definition.service;
  if (record.service === name) return;
  throw CommandFailed.of(
    'other-service',
    4,
    `${record.name} is a cluster of ${record.service}, not of ${name}.`,
  );
}

/** The change that upgrades an adopted cluster to the definition's image. `managed` must target that image. */
function adoptedChange(cluster: DefinedCluster, adopted: Adopted, managed: ManagedCluster): Change {
  const { account, cluster: record } = adopted;
  const { definition, service } = cluster;
  const request = readGroupRequest(definition.image);
  const image = request === null ? (definition.image.id ?? '') : formatRequest(request);
  const basisOf = ({ pointer }: ManagedCluster['last']): PlanBasis => ({
    cluster: [account.id, account.region, cluster.environment, record.name].join('/'),
    definition: digestOf([definition, cluster.access]),
    image,
    // A plan stays valid for versions that do not know a run's purpose.
    state: digestOf([record, pointer.record && { ...pointer.record, purpose: undefined }]),
    instances: record.nodes.map(({ instance }) => instance).sort(),
  });
  const { plan: last } = managed.last.progress;
  const isResume =
    isOngoing(managed.situation) &&
    (request === null ? last?.image.id === image : isPlannedRequest(last, request));
  // Only the plan shows which versions the nodes run.
  let irreversible: readonly string[] = [];
  let images: ImageChange | null = null;
  return {
    cluster,
    say: account.say,
    admit: () => decideAction('upgrade', managed).then(() => undefined),
    basis: basisOf(managed.last),
    isResume,
    upgrade: isResume ? null : { from: null, to: definition, adopted: identityOf(adopted) },
    findImageChange: () => images,
    readBackupNeed: () =>
      Promise.resolve({ isIrreversible: irreversible.length > 0, whyNoBackup: adoptedBackups }),
    plan: async () => {
      const planned = await planCluster(managed);
      const { roll } = planned.document as { readonly roll: Plan | null };
      images = roll === null ? null : findImageChange(roll);
      const versions = new Set(roll?.moves.flatMap(({ was }) => was?.version ?? []));
      irreversible = [...versions].flatMap((from) => versionStep(from, definition.service.version, service));
      for (const step of irreversible) account.say(cautionLine(step));
      return planned;
    },
    apply: async ({ verify, override }) => {
      verify(basisOf(await observeCurrentRun(runRecordsOf(account, record))));
      return upgradeCluster(managed, override === undefined ? [] : [overrideCaution(override)]);
    },
    // Runs `upgrade` even if the plan is empty, to resume Auto Scaling in case a killed command left it suspended.
    finish: () => upgradeCluster(managed),
  };
}

/** Runs `check-image` in place of a rehearsal, and writes a rehearsal record if it passes. `copy` is a second path for the record. */
export async function rehearseAdopted(
  { definition, home, service }: DefinedCluster,
  { account, cluster: record }: Adopted,
  copy?: string,
): Promise<void> {
  if (definition.image.id === undefined)
    throw CommandFailed.of(
      'not-supported',
      4,
      "A copy of an Auto Scaling group would boot with this cluster's user data and role, so it cannot be rehearsed. Apply the same image and version to another environment with --verify-writes instead.",
    );
  account.say(
    'an adopted cluster cannot be rehearsed locally, so its image is checked on an isolated instance',
  );
  const adopted = identityOf({ account, cluster: record });
  // Safety rule: the record of an earlier pass is removed first, so that it cannot outlive a check that fails or is killed.
  await removeRehearsalRecord(home, { from: null, to: definition, adopted }, copy);
  await checkImage(account, record, await chooseAdoptedImage(account, record, definition.image.id));
  const path = await writeRehearsalRecord(
    home,
    {
      version: 1,
      from: null,
      to: { definition, serviceVersion: definition.service.version },
      adopted,
      descriptionDigest: findDescriptionDigest(service),
      moult: moultBuild(),
      scenario: 'check-image',
      cloud: account.cloud.kind,
      substitutions: [
        'The image was checked on one node; no upgrade was run, and its version was not observed.',
      ],
      passed: account.now().toISOString(),
    },
    copy,
  );
  account.say(`record: ${path}`);
}

/** Runs `work` on the change of an adopted cluster to its definition, and closes the connections that it opened. */
export function withAdoptedChange<Value>(
  defined: DefinedCluster,
  adopted: Adopted,
  options: AdoptedOptions,
  work: (change: Change) => Promise<Value>,
): Promise<Value> {
  const { image, service } = defined.definition;
  const { id, templateVersion, launchConfiguration } = image;
  const target = {
    ...options,
    image: id,
    templateVersion,
    launchConfiguration,
    serviceVersion: service.version,
  };
  return withManagedAdopted(adopted, target, (managed) => work(adoptedChange(defined, adopted, managed)));
}
