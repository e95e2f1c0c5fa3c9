import { beginTerminate } from '../lifecycle/terminate.js';
import { userInitiated } from '../lifecycle/stop.js';
import type { Instance } from '../model/instance.js';
import { items } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { flag, ids, requiredList } from '../protocol/params.js';
import { defineAction, type Action } from './action.js';
import { findInstances } from './find.js';
import { transition } from './transition.js';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_TerminateInstances.html */
export const terminateInstances: Action = defineAction({
  name: 'TerminateInstances',
  params: { InstanceId: requiredList(ids.instance), DryRun: flag },
  check: (context, params) => {
    const { refusal } = splitByProtection(findInstances(context, params.InstanceId));
    // If an instance is protected, only a dry run fails here. A real call first terminates the instances in other zones, and then fails.
    if (params.DryRun === true && refusal !== undefined) throw refusal;
  },
  run(context, params) {
    const { doomed, refusal } = splitByProtection(findInstances(context, params.InstanceId));
    for (const { id, state } of doomed) {
      if (state !== 'terminated' && state !== 'shutting-down') beginTerminate(context, id, userInitiated);
    }
    if (refusal !== undefined) throw refusal;
    return { instancesSet: items(doomed.map((instance) => transition(context, instance))) };
  },
});

/** The instances of a batch to terminate, and the error that the request still fails with, if any. */
interface Sorted {
  readonly doomed: readonly Instance[];
  readonly refusal: ApiError | undefined;
}

/**
 * Selects the instances to terminate. If one is protected, the request fails but those in other zones are terminated. AWS: "The specified
 * instances that are in the same Availability Zone as the protected instance are not terminated."
 */
function splitByProtection(batch: readonly Instance[]): Sorted {
  const kept = batch.filter((instance) => instance.disableApiTermination || instance.disableApiStop);
  const zones = new Set(kept.map(({ placement }) => placement.zone));
  const [first] = kept;
  return {
    doomed: batch.filter(({ placement }) => !zones.has(placement.zone)),
    refusal: first === undefined ? undefined : terminationProtectionError(first),
  };
}

/** Stop protection protects against termination as well: EC2 user guide, "Enable stop protection for your EC2 instances". */
function terminationProtectionError({ id, disableApiTermination }: Instance): ApiError {
  const attribute = disableApiTermination ? 'disableApiTermination' : 'disableApiStop';
  return new ApiError(
    'OperationNotPermitted',
    `The instance '${id}' may not be terminated. Modify its '${attribute}' instance attribute and try again.`,
  );
}
