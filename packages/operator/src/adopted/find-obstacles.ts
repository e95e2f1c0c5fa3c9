import { findNamedImage, surveyInstances } from '@moult/aws/internal';
import { describeRefusal } from '@moult/rolling-upgrade';
import {
  errorMessage,
  type Guests,
  type Intent,
  type Journal,
  nothingYet,
  replay,
} from '@moult/rolling-upgrade/internal';
import type { Account } from './cluster/account.js';
import { recheckInstances } from './recheck-instances.js';
import type { AdoptedCluster } from './cluster/record.js';
import { loadAdoptableServices } from './cluster/services.js';
import { type Finding, findingLines } from './survey/finding.js';

/** Finds the blockers of these nodes, from the current state in EC2. */
export async function findObstacles(
  { clients, services }: Pick<Account, 'clients' | 'services'>,
  cluster: Pick<AdoptedCluster, 'name' | 'nodes'>,
): Promise<readonly Finding[]> {
  const ids = cluster.nodes.map(({ instance }) => instance);
  const instances = await surveyInstances(clients.ec2Reads, { by: 'id', ids });
  return recheckInstances(cluster, instances, await loadAdoptableServices(services));
}

/** Blocks nodes from getting an image that was revoked during the run. A node that is returning to its old root volume is exempt. */
export async function findRevokedImage(
  { clients }: Pick<Account, 'clients'>,
  image: string,
  journal: Pick<Journal, 'read'>,
  { nodes }: Pick<AdoptedCluster, 'nodes'>,
): Promise<readonly Finding[]> {
  const found = await findNamedImage(clients, image);
  if (found.kind === 'none' || found.image.status !== 'revoked') return [];
  const { phase, subjects } = replay(nothingYet, await journal.read(0));
  if (phase.kind === 'aborting' || nodes.some(({ name }) => subjects[name]?.root?.course === 'back'))
    return [];
  const kind = 'image-not-releasable';
  return [{ kind: 'refused', reason: kind, says: describeRefusal({ kind, image, status: 'revoked' }) }];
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
