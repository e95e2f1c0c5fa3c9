import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { HeavyLoad, ScriptedWorkload, Workload } from '@moult/service';
import { createScriptRunner } from '../clients/create-script-runner.js';
import type { ClusterRoute, FromClients, LoadOrder, ToClients } from '../clients/messages.js';
import { openRoute } from '../clients/open-route.js';
import { loadWorkload } from '../service/rehearsals.js';
import { keepDiscarding } from './keep-discarding.js';
import { startLoad } from './paced-load.js';
import { createScriptLoad } from './script-load.js';

// Exit when the parent process disconnects, either because it has read the result or because it died.
process.once('disconnect', () => process.exit());
process.on('message', (message: ToClients) => {
  if (message.kind === 'begin-load')
    runLoad(message.order).catch((error: unknown) =>
      tell({ kind: 'workload-failed', because: `The heavy load failed: ${errorMessage(error)}` }),
    );
});

/** Runs the heavy load until the parent process sends its next message, which is the stop message. */
async function runLoad({ route, cloud }: LoadOrder): Promise<void> {
  const { service, workload } = await loadWorkload(route);
  await using cluster = openRoute(route, service);
  using _ = cloud === 'local' ? keepDiscarding(cluster.reach) : null;
  const load = await startLoad(chooseGenerator(workload, route), cluster.reach);
  tell({ kind: 'begun' });
  await new Promise((resolve) => process.once('message', resolve));
  tell({ kind: 'load-ended', load: load.stop() });
}

function chooseGenerator(workload: ScriptedWorkload | Workload, route: ClusterRoute): HeavyLoad {
  const generator =
    'target' in workload
      ? workload.heavyLoad
      : workload.scripts && createScriptLoad(createScriptRunner(workload.scripts, route));
  if (generator === undefined) throw new Error(`${route.service} has no generator`);
  return generator;
}

function tell(message: FromClients): void {
  process.send?.(message);
}
