import type { CopySource, ResolvedCluster } from '@moult/operator/internal';
import type { LoadProfile } from '@moult/service';
import { withLocalSettings } from '../load/local-settings.js';

/** A cluster definition after a rehearsal has replaced the parts that it cannot run. */
export interface Substituted {
  readonly definition: ResolvedCluster;
  /** The parts that were replaced, a sentence each. */
  readonly substitutions: readonly string[];
}

/** The engine settings that a rehearsal overrides: its bake times are short, and its checks allow one node down at a time. */
const ownSettings: readonly string[] = ['bakeMs', 'canaryBakeMs', 'maxUnavailable'];

const localType = 't3.small';

/** Replaces the parts of a definition that a temporary cluster on this cloud cannot have, and sizes it for a heavy load. Pure. */
export function substitute(
  definition: ResolvedCluster,
  cloud: 'aws' | 'local',
  load?: LoadProfile,
): Substituted {
  const isolated = withSmallVolumes(definition, load?.volumeGiB ?? 1);
  if (cloud === 'aws') return isolated;
  const limited = withLocalSettings(isolated.definition, load);
  const { base, architecture, ...image } = definition.image;
  const { instanceType, permissionsBoundary, ...rest } = limited.definition;
  return {
    definition: {
      ...rest,
      image: { ...image, architecture: 'x86_64' },
      instanceType: localType,
    },
    substitutions: [
      ...(base === undefined ? [] : [`The default Debian image ran instead of the base image ${base.name}.`]),
      ...when(architecture !== 'x86_64', `The architecture was x86_64 instead of ${architecture}.`),
      ...when(instanceType !== localType, `The instance type was ${localType} instead of ${instanceType}.`),
      ...isolated.substitutions,
      ...limited.substitutions,
      ...when(permissionsBoundary !== undefined, 'The instance role had no permissions boundary.'),
    ],
  };
}

/** Replaces the parts of a definition that a copy of real data cannot have. It keeps the image, the instance type and the volumes. Pure. */
export function substituteForCopy(
  definition: ResolvedCluster,
  {
    backup,
    volumeGiB,
  }: { readonly backup: Pick<CopySource['backup'], 'requiresLogin'>; readonly volumeGiB: number },
): Substituted {
  const { volume, authentication, pointInTimeRecovery, ...rest } = definition;
  const { requiresLogin } = backup;
  const sized = { ...volume, sizeGiB: Math.max(volume.sizeGiB, volumeGiB) };
  const own = inOwnVpc({ ...rest, volume: sized, authentication: requiresLogin });
  return {
    definition: own.definition,
    substitutions: [
      ...own.substitutions,
      ...when(
        pointInTimeRecovery !== undefined,
        'Point-in-time recovery was off, because the isolated copy cannot reach S3.',
      ),
      ...when(
        authentication !== requiresLogin,
        `Authentication was ${requiresLogin ? 'on' : 'off'}, as in the backup.`,
      ),
    ],
  };
}

/** Gives a rehearsal without real data small data volumes and its own VPC. */
function withSmallVolumes(definition: ResolvedCluster, sizeGiB: number): Substituted {
  const { volume } = definition;
  const own = inOwnVpc({ ...definition, volume: { sizeGiB, type: 'gp3' } });
  return {
    definition: own.definition,
    substitutions: [
      ...when(
        volume.sizeGiB !== sizeGiB || volume.type !== 'gp3' || volume.iops !== undefined,
        `The data volumes were ${sizeGiB} GiB of gp3 instead of ${volume.sizeGiB} GiB of ${volume.type}.`,
      ),
      ...when(volume.throughput !== undefined, 'The data volumes had the default throughput.'),
      ...own.substitutions,
    ],
  };
}

/**
 * Removes the network, client and monitoring settings, so that a rehearsal gets its own VPC and refers to no resource of a real
 * environment.
 */
function inOwnVpc(definition: ResolvedCluster): Substituted {
  const { network, clients, monitoring } = definition;
  return {
    definition: {
      ...definition,
      network: {},
      clients: [],
      monitoring: { policies: [], ports: [] },
    },
    substitutions: [
      ...when(
        Object.keys(network).length > 0,
        'A new VPC without DNS records replaced the network settings.',
      ),
      ...when(clients.length > 0, "The rehearsal's own clients replaced the clients setting."),
      ...when(
        monitoring.policies.length + monitoring.ports.length > 0,
        'The monitoring policies and ports were omitted.',
      ),
    ],
  };
}

/** The part of a definition's `rollout` that a rehearsal uses. Pure. */
export function rehearsedRollout(rollout: Readonly<Record<string, unknown>> = {}): {
  readonly settings: Readonly<Record<string, unknown>>;
  readonly substitutions: readonly string[];
} {
  const ignored = ownSettings.filter((key) => key in rollout);
  return {
    settings: Object.fromEntries(Object.entries(rollout).filter(([key]) => !ignored.includes(key))),
    substitutions: when(
      ignored.length > 0,
      `The rehearsal used its own rollout.${ignored.join(', rollout.')}.`,
    ),
  };
}

function when(holds: boolean, sentence: string): readonly string[] {
  return holds ? [sentence] : [];
}
