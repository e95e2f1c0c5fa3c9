import type { ExitCode } from '@moult/service';
import type { AdoptedOptions } from '../adopted/managed-adopted.js';
import { sayUnchecked, warnOfUnrestorableBackup } from '../backup/restorable-backups.js';
import { adoptedChange } from '../defined/adopted-change.js';
import { applyChange, type Change, planChange } from '../defined/plan-and-apply.js';
import { readProvisionedChange } from '../defined/provisioned-change.js';
import { finalizeDefined, rollBackDefined } from '../defined/recover.js';
import type { Interrupts } from '../program/interrupts.js';
import { controlDefined } from '../defined/control.js';
import { loadRecordedSession } from '../defined/sessions.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { controlRun } from '../rollout/control-run.js';
import { finalizeCluster } from '../rollout/finalize.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import { rollBackCluster } from '../rollout/rollback.js';
import { switchOverAdopted, switchOverProvisioned } from '../switchover/switchover-commands.js';
import type { ApplyOptions, ClusterPlan, FinalizeOptions, PlanOptions, SwitchoverResult } from './api.js';
import type { Command } from './command.js';
import { createPrompt, withAdopted, withManagedAdopted, withProvisioned } from './open-command.js';

/** Prints the plan of a provisioned or adopted cluster, and passes it to `answer`. */
export function plan(
  command: Command,
  { out, rehearsal }: PlanOptions,
  answer: (plan: ClusterPlan) => void,
): Promise<number> {
  return withChange(command, async (change) => {
    let document: unknown;
    const code = await planChange(change, { out, rehearsal, answer: (planned) => (document = planned) });
    answer({ ...(document as Pick<ClusterPlan, 'roll'>), hasChanges: code === 2, basis: change.basis });
    return 0;
  });
}

/** Creates or upgrades a cluster, or resumes. `approved` is a plan, or the path of a saved one. */
export function apply(
  command: Command,
  approved: ClusterPlan | string | undefined,
  { rehearsal, skipRehearsal, backup }: ApplyOptions,
): Promise<number> {
  const saved = typeof approved === 'object' ? approved.basis : approved;
  return withChange(command, (change, runner) =>
    applyChange(change, { saved, rehearsal, skipRehearsal, backup, confirm: createPrompt(command, runner) }),
  );
}

function withChange(
  command: Command,
  work: (change: Change, runner: { readonly interrupts: Interrupts }) => Promise<ExitCode>,
): Promise<number> {
  const { cluster } = command;
  if (cluster.adopted === null)
    return withProvisioned(command, 'own', async (session) => {
      const code = await work(await readProvisionedChange(cluster, session), session);
      return command.name === 'apply' ? checkBackup(command, session, code) : code;
    });
  const { image, service } = cluster.definition;
  return withAdopted(command, ({ account, cluster: record }) =>
    withManagedAdopted(
      { account, cluster: record },
      { ...selectAdoptedOptions(command), image: image.id ?? '', serviceVersion: service.version },
      (managed) => work(adoptedChange(cluster, { account, record }, managed), account),
    ),
  );
}

/** Returns a cluster to the state before its last upgrade. */
export function rollBack(command: Command): Promise<number> {
  const { cluster } = command;
  if (cluster.adopted !== null) return withManaged(command, (managed) => rollBackCluster(managed));
  return withProvisioned(command, 'own', (session) =>
    rollBackDefined(
      cluster,
      session,
      createPrompt(command, session, cluster.hints.other('rollback', '--yes')),
    ).then((code) => checkBackup(command, session, code)),
  );
}

/** Finalizes the last upgrade. */
export function finalize(command: Command, { backup }: FinalizeOptions): Promise<number> {
  const { cluster } = command;
  if (cluster.adopted !== null)
    return withManaged(command, (managed) => finalizeCluster(managed, createPrompt(command, managed.runner)));
  return withProvisioned(command, 'own', (session) =>
    finalizeDefined(
      cluster,
      session,
      createPrompt(command, session, cluster.hints.other('finalize', '--yes')),
      backup,
    ),
  );
}

/** Moves the leader to `node`, or to a member that it selects. */
export function switchover(
  command: Command,
  node: string | undefined,
  answer: (result: SwitchoverResult) => void,
): Promise<number> {
  if (command.cluster.adopted !== null)
    return withAdopted(command, (adopted) =>
      switchOverAdopted(adopted, {
        node,
        answer,
        acceptLoss: command.acceptLoss,
        confirm: createPrompt(command, adopted.account),
      }),
    );
  return withProvisioned(command, 'recorded', (session) =>
    switchOverProvisioned(session, { node, answer, confirm: createPrompt(command, session) }),
  );
}

/** Pauses, resumes or aborts the unfinished run. `format` names volumes that never held data. */
export function control(
  command: Command,
  request: Parameters<typeof controlRun>[1],
  format?: readonly string[],
): Promise<number> {
  if (command.cluster.adopted !== null)
    return withManaged(command, (managed) => controlRun(managed, request));
  return withProvisioned(command, 'recorded', async (session) => {
    const code = await controlDefined(session, request, format);
    return request.kind === 'resume' ? checkBackup(command, session, code) : code;
  });
}

/** After a successful change, warns if the cluster cannot load its newest backup. Returns the change's exit code. */
async function checkBackup({ cluster }: Command, session: ClusterSession, code: ExitCode): Promise<ExitCode> {
  if (code === 0)
    await loadRecordedSession(cluster, session).then(warnOfUnrestorableBackup, (error: unknown) =>
      sayUnchecked(session, error),
    );
  return code;
}

/** Runs `work` on an adopted cluster, without a new target image. */
export function withManaged(
  command: Command,
  work: (managed: ManagedCluster) => Promise<ExitCode>,
): Promise<number> {
  return withAdopted(command, (adopted) => withManagedAdopted(adopted, selectAdoptedOptions(command), work));
}

function selectAdoptedOptions({ writes, acceptDowntime, acceptLoss }: Command): AdoptedOptions {
  return { writes, acceptDowntime, acceptLoss };
}
