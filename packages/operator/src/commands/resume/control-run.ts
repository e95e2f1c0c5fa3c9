import { withManagedAdopted } from '../../adopted/with-managed.js';
import { controlDefined } from './control-defined.js';
import { control } from './control-provisioned.js';
import { type ControlRequest, controlRun } from '../../rollout/control-run.js';
import { checkBackup } from '../check-backup.js';
import type { Implementation, RunOptions } from '../command.js';

/** The request of `pause`, `resume` and `abort`. */
export interface RunControl extends RunOptions {
  readonly because: string;
  /** Raised deadlines (ms) by step. The key `member` raises the setting `memberMs`. */
  readonly deadline?: Readonly<Record<string, number>> | undefined;
  /** The volumes that never held data, and so may be formatted. */
  readonly format?: readonly string[] | undefined;
}

/** Implements a command that pauses, resumes or aborts the unfinished run. */
export function implementControl(kind: ControlRequest['kind']): Implementation<RunControl, void> {
  const toRequest = ({ because, deadline }: RunControl): ControlRequest => ({
    kind,
    because,
    deadlinesMs: deadline,
  });
  return {
    runProvisioned: async (cluster, request) => {
      const { definition, session } = cluster;
      if (definition === null) return control(session, toRequest(request), { format: request.format });
      await controlDefined(session, toRequest(request), request.format);
      if (kind === 'resume') await checkBackup(cluster);
    },
    runAdopted: (adopted, request) =>
      withManagedAdopted(adopted, request, (managed) => controlRun(managed, toRequest(request))),
  };
}
