import { type ClusterSession, withAppliedChanges } from '@moult/operator/internal';
import type { TerraformCall } from '@moult/report/internal';
import type { Evidence } from '../checks/evidence.js';

/** Collects what Terraform changes in a session that has these listeners, and when it runs. */
export function watchTerraform(): {
  readonly listeners: Pick<ClusterSession, 'onApplied' | 'onTerraformCall'>;
  readonly read: () => Pick<Evidence, 'terraform' | 'terraformCalls'>;
} {
  let terraform: Evidence['terraform'] = null;
  const terraformCalls: TerraformCall[] = [];
  return {
    listeners: {
      onApplied: (changes) => {
        terraform = withAppliedChanges(terraform ?? [], changes);
      },
      onTerraformCall: (call) => void terraformCalls.push(call),
    },
    read: () => ({ terraform, terraformCalls }),
  };
}
