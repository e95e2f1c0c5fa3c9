import { listProcessesToSuspend } from '../decide/group-site.js';
import { listQueriedNodes } from '../decide/queried-nodes.js';
import { rootsInProgress } from '../decide/root-site.js';
import { chooseScope } from '../decide/site.js';
import type { Progress } from '../journal/progress.js';
import type { Observation } from '../model/observation.js';
import type { Plan } from '../plan/plan.js';
import { gather } from './gather.js';
import type { Ports } from './ports.js';

/**
 * Observes the parts of a cluster that a run's next decision needs. Safety rule: it also suspends each process of an Auto Scaling group
 * that no step needs now, because `terraform apply` resumes them all, and may do so during any wait.
 */
export async function observeRun(
  ports: Ports,
  { plan, progress }: { readonly plan: Plan; readonly progress: Progress },
  last: Observation | undefined,
): Promise<Observation> {
  const scope = { ...chooseScope(progress, last), ...rootsInProgress(progress) };
  const observation = await gather(ports, plan, listQueriedNodes(progress, last), scope);
  const processes = listProcessesToSuspend({ plan, progress, observation });
  if (processes.length > 0) await ports.scalingGroup?.suspend(processes);
  return observation;
}
