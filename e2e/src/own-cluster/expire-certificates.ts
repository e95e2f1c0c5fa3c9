import { ClusterSecrets, parameterFolders } from '@moult/aws/internal';
import type { Laboratory } from '@moult/laboratory';
import { requireCapability, type ServiceDefinition } from '@moult/service';

/** Restarts the members of `dev` with certificates that expired a year ago. */
export async function expireCertificates(lab: Laboratory, service: ServiceDefinition): Promise<void> {
  const { certificates } = requireCapability(service, 'provisioning');
  const store = (cluster: string) => new ClusterSecrets(lab.clients.ssm, { environment: 'dev', cluster });
  await using opened = await lab.openForObservation('dev');
  await certificates?.reissue(store(service.name), {
    description: await lab.describe('dev'),
    reach: opened.reach,
    operators: () => Promise.resolve(store(parameterFolders(service.name).operators)),
    now: Date.now() - 11 * 365 * 86_400_000,
  });
  const restart = `systemctl restart ${certificates?.units.join(' ') ?? ''}`;
  await Promise.all(opened.reach.nodes.map((node) => lab.root(node, restart)));
}
