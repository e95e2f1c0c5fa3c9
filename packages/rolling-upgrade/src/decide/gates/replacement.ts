import { byId } from '../../model/index-of.js';
import { holds, no, notApplicable, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import { guestOf, type NodeSite } from '../site.js';
import { serviceCrash } from './service-crash.js';

/** Gate: the cloud reports the replacement instance as running. */
export function replacementRunning({ observation, replacement }: NodeSite): Verdict {
  const on = 'replacement-running';
  if (replacement === null) return notYet(on, 'nothing is launched');
  const state = byId(observation.cloud.instances).get(replacement)?.state ?? 'not visible yet';
  return state === 'running'
    ? holds(on, `${replacement} runs`)
    : notYet(on, `${replacement} is ${state}`, { state });
}

/** Gate: the replacement has not been terminated. Otherwise it is launched again, as a new attempt with a new idempotency token. One that was stopped halts the run. */
export function replacementLives({ plan, observation, replacement }: NodeSite): Verdict {
  const on = 'replacement-lives';
  // A group's successor may have joined the cluster, so it is withdrawn by an abort instead of being launched again.
  if (plan.strategy === 'group') return notApplicable(on);
  const seen = replacement === null ? undefined : byId(observation.cloud.instances).get(replacement);
  const state = seen?.state;
  if (state === 'stopped') return no(on, `its new instance ${replacement ?? ''} is stopped`);
  if (state !== 'terminated' && state !== 'shutting-down')
    return holds(on, 'its termination has not been observed');
  // Only the cloud knows the cause, such as a denied KMS key, a volume quota or a host failure.
  const because = seen?.because === undefined ? '' : ` (${seen.because})`;
  return reopen(on, 'launch', `${replacement ?? 'it'} is ${state}${because}`);
}

/** Why the replacement is unreachable, if known, as a suffix for the message. */
function reasonOf({ observation, replacement }: NodeSite): string {
  const guest = observation.guests.find(({ instance }) => instance === replacement);
  return guest?.answer.kind === 'silent' ? `: ${guest.answer.because}` : '';
}

/** Gate: the replacement runs the planned image and has passed the image's self-test. */
export function replacementReady(here: NodeSite): Verdict {
  const on = 'replacement-ready';
  const { observation, plan, replacement } = here;
  const instance = replacement === null ? undefined : byId(observation.cloud.instances).get(replacement);
  if (instance === undefined) return notYet(on, 'it is not visible yet');
  if (instance.image !== plan.image.id) {
    return no(on, `${instance.id} runs ${instance.image}, but the plan has ${plan.image.id}`, {
      image: instance.image,
    });
  }
  const guest = guestOf(here);
  if (guest === null) return notYet(on, `${instance.id} does not answer yet${reasonOf(here)}`);
  if (guest.imageTest === 'failed') return no(on, `${instance.id} fails the image's boot test`);
  return guest.imageTest === 'passed'
    ? holds(on, `${instance.id} passed the image's test`)
    : notYet(on, 'its boot test is still running');
}

/** Gate: the replacement's instance metadata lists the node's service address. */
export function addressArrived(here: NodeSite): Verdict {
  const on = 'address-arrived';
  const addresses = guestOf(here)?.addresses ?? [];
  if (addresses.includes(here.node.address))
    return holds(on, `${here.replacement ?? ''} sees ${here.node.address}`);
  return notYet(on, `${here.replacement ?? 'it'} does not see ${here.node.address} yet`, { addresses });
}

/** Gate: the identity file on the mounted volume names this node and cluster. */
export function identityMatches(here: NodeSite): Verdict {
  const on = 'identity-matches';
  const volume = guestOf(here)?.volume;
  if (volume === undefined || volume.kind === 'unmounted') return notYet(on, 'the volume is not mounted yet');
  if (volume.unreadable === true) return notYet(on, 'the volume is unreadable');
  const { cluster, node, data } = volume;
  // A new volume is mounted before its identity file is written. If the file never appears, the mount itself fails.
  if (node === '') return notYet(on, 'the volume has no identity file yet');
  if (cluster !== here.plan.cluster || node !== here.node.name)
    return no(on, `the volume belongs to ${node} of ${cluster}`, { cluster, node });
  // An image may mount the volume itself. The mount step still has to run, because it fixes the ownership of the data.
  return data === 'of-another-user'
    ? notYet(on, `the data of ${node} belongs to another operating system user`)
    : holds(on, `the volume belongs to ${node}`);
}

/** Gate: the service process is running on the replacement. */
export function serviceRuns(here: NodeSite): Verdict {
  const crashed = serviceCrash(here);
  if (crashed !== null) return crashed;
  return guestOf(here)?.service === 'running'
    ? holds('service-runs', 'the service runs')
    : notYet('service-runs', 'the service does not run yet');
}
