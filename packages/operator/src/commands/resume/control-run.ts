import type { RunPurpose } from '@moult/aws/internal';
import { observeCurrentRun, runUnderWay } from '../../state/current-run.js';
import { purposeByIntent } from '../../state/unfinished.js';
import { recordsOf, type ClusterSession } from '../../provisioned/session/cluster-session.js';
import { recordSize } from '../apply/record-deployment.js';
import { applyClusterSettings, controlSettings, type Disruption } from '../apply/settings-change.js';
import { withManagedAdopted } from '../../adopted/with-managed.js';
import { control } from './control-provisioned.js';
import { type ControlRequest, controlRun } from '../../rollout/control-run.js';
import { checkBackup } from '../check-backup.js';
import type { Implementation } from '../command.js';
import type { RunControl } from './index.js';

/** Implements a command that pauses, resumes or aborts the unfinished run. */
export function implementControl(kind: ControlRequest['kind']): Implementation<RunControl, void> {
  return {
    runProvisioned: async (cluster, { because, deadline: deadlinesMs, format }) => {
      const { definition, session } = cluster;
      if (definition === null) return control(session, { kind, because, deadlinesMs }, { format });
      await controlDefined(session, { kind, because, deadlinesMs }, format);
      if (kind === 'resume') await checkBackup(cluster);
    },
    runAdopted: (adopted, { because, deadline: deadlinesMs, ...options }) =>
      withManagedAdopted(adopted, options, (managed) => controlRun(managed, { kind, because, deadlinesMs })),
  };
}

/** How a resumed run is followed by the cluster settings, as the command that began it would have done. Null if it is not. */
const settingsAfter: Readonly<Record<RunPurpose, Disruption | null>> = {
  creation: 'exempt',
  rollback: 'exempt',
  upgrade: 'planned',
  repair: null,
  resize: null,
  restart: null,
  rotation: null,
};

/** Pauses, resumes or aborts the unfinished run, or else the unfinished change of cluster settings. `format` names volumes that never held data. */
async function controlDefined(
  session: ClusterSession,
  request: ControlRequest,
  format?: readonly string[],
): Promise<void> {
  if (await controlSettings(session, request)) return;
  const run = runUnderWay(await observeCurrentRun(recordsOf(session)));
  await control(session, request, { format, onResized: recordSize });
  const disruption = run === null ? null : settingsAfter[run.purpose ?? purposeByIntent[run.intent]];
  if (request.kind === 'resume' && disruption !== null) await applyClusterSettings(session, disruption);
}
