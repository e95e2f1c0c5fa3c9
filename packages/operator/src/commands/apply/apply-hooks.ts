import type { ClusterSource } from '../../definition/resolved.js';
import type { StackRequest } from '../../provisioned/stack/stack-request.js';
import { type DeploymentRecord, keepsInstances } from '../../state/deployment-record.js';
import { recordDeployment } from './record-deployment.js';

type Hooks = {
  readonly [Name in 'afterApply' | 'beforeApply' | 'beforeRollout']: NonNullable<StackRequest[Name]>;
};

/** An approved change of a provisioned cluster. */
interface Approved {
  /** Rejects if the plan has become stale. */
  readonly verify: Hooks['beforeApply'];
  readonly record: DeploymentRecord;
  readonly contents: ClusterSource['contents'];
  /** Whether the stored record already names this deployment as the current one. */
  readonly isRecorded: boolean;
  /** Stores a backup if the change needs one. */
  readonly backUp: Hooks['beforeRollout'];
}

/**
 * The steps of `apply` around Terraform, which each run once. The backup follows Terraform, which opens SSH to this machine and changes no
 * node: opening SSH in a separate apply would change the state, and so invalidate the saved plan. It also follows the growth of the file
 * systems, because a member with a full disk cannot be backed up.
 */
export function applyHooks({ verify, record, contents, isRecorded, backUp }: Approved): Hooks {
  // A change that keeps the instances counts as deployed only once Terraform has applied it. Otherwise `repair` would repeat a
  // change that AWS refuses, and fail too. For any other change, the instances' tags tell which definition is deployed.
  const isTentative = !isRecorded && keepsInstances(record);
  let stage: 'approved' | 'recorded' | 'applied' | 'ready' = 'approved';
  return {
    beforeApply: async (leased, state) => {
      if (stage !== 'approved') return;
      await verify(leased, state);
      await recordDeployment(leased, isTentative ? { ...record, direction: 'back' } : record, contents);
      stage = 'recorded';
    },
    afterApply: async (leased) => {
      if (stage !== 'recorded') return;
      stage = 'applied';
      if (isTentative) await recordDeployment(leased, record);
    },
    beforeRollout: async (session, stack) => {
      if (stage !== 'applied') return;
      stage = 'ready';
      await backUp(session, stack);
    },
  };
}
