import { surveyInstances } from '@moult/aws';
import { errorMessage, type Guests, type Intent } from '@moult/rolling-upgrade';
import type { Account } from './cluster/account.js';
import { recheckInstances } from './recheck-instances.js';
import type { AdoptedCluster } from './cluster/record.js';
import { adoptableServices } from './cluster/services.js';
import { type Finding, findingLines } from './survey/finding.js';

/** Finds blockers to replacing these nodes' root volumes, from the current state in EC2. */
export async function findObstacles(
  { clients, services }: Pick<Account, 'clients' | 'services'>,
  cluster: Pick<AdoptedCluster, 'name' | 'nodes'>,
): Promise<readonly Finding[]> {
  const ids = cluster.nodes.map(({ instance }) => instance);
  const instances = await surveyInstances(clients.ec2Reads, { by: 'id', ids });
  return recheckInstances(cluster, instances, await adoptableServices(services));
}

/**
 * Refuses to stop a member if its instance's user data has become unsafe since planning, which may have been days before a paused run
 * resumes. A rollback is exempt: it restores a root volume on which user data has already run.
 */
export function refusingChangedUserData(
  guests: Guests,
  {
    intent,
    obstacles,
    cluster,
  }: {
    readonly intent: Intent;
    readonly obstacles: (cluster: Pick<AdoptedCluster, 'name' | 'nodes'>) => Promise<readonly Finding[]>;
    readonly cluster: AdoptedCluster;
  },
): Guests {
  const judged = new Set<string>();
  return {
    mount: (effect, call) => guests.mount(effect, call),
    startService: (effect, call) => guests.startService(effect, call),
    stopService: async (effect, call) => {
      const node = cluster.nodes.find(({ instance }) => instance === effect.instance);
      if (intent === 'upgrade' && node !== undefined && !judged.has(node.name)) {
        try {
          const found = await obstacles({ name: cluster.name, nodes: [node] });
          if (found.length > 0) return { kind: 'refused', because: findingLines(found).join(' ') };
        } catch (error) {
          return { kind: 'again', because: errorMessage(error) };
        }
        judged.add(node.name);
      }
      return guests.stopService(effect, call);
    },
  };
}
