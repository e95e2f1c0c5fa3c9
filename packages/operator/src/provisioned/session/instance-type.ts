import {
  type Clients,
  findInstanceType,
  type InstanceTypeFound,
  unfit,
  listZonesOffering,
} from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import type { CommandHints } from '../../messages/command-hints.js';
import { nameSetting } from '../../account/settings/sources.js';

/** EC2's description of an instance type. `unknown` if the lookup failed. */
export interface InstanceTypeFacts {
  readonly type: InstanceTypeFound | null | 'unknown';
  /** The availability zones that offer the instance type. */
  readonly zones: readonly string[] | 'unknown';
}

/**
 * Looks up instance types in EC2, once each. A failure is only a warning, because the operator's IAM policy may predate these calls. A local cloud has
 * every type in every zone.
 */
export function createInstanceTypeLookup(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  say: (line: string) => void,
): (name: string) => Promise<InstanceTypeFacts> {
  const asked = new Map<string, Promise<InstanceTypeFacts>>();
  const answered = async <Answer>(question: Promise<Answer>, what: string): Promise<Answer | 'unknown'> =>
    question.catch((error: unknown) => {
      const because = error instanceof Error ? error.name : String(error);
      if (because !== 'UnsupportedOperation') say(`warning: cannot look up ${what}: ${because}`);
      return 'unknown' as const;
    });
  const observe = async (name: string): Promise<InstanceTypeFacts> => {
    const [type, zones] = await Promise.all([
      answered(findInstanceType(ec2Reads, name), `the instance type ${name}`),
      answered(listZonesOffering(ec2Reads, name), `the zones that offer ${name}`),
    ]);
    return { type, zones };
  };
  return (name) => {
    const seen = asked.get(name) ?? observe(name);
    asked.set(name, seen);
    return seen;
  };
}

/** The requirements for a cluster's instances. */
export interface InstanceTypeRequest {
  readonly name: string;
  /** The requested zones; null for the first three that are available and offer the instance type. */
  readonly zones: readonly string[] | null;
  /** The image's architecture. Null if unknown. */
  readonly architecture: string | null;
}

/**
 * Chooses and checks the zones for an instance type before anything is created, because zones cannot be changed later. Pure.
 * @throws {CommandFailed} if the type is unsuitable, or too few zones offer it.
 */
export function chooseZonesForType(
  { name, zones, architecture }: InstanceTypeRequest,
  seen: InstanceTypeFacts,
  available: readonly string[],
  hints?: CommandHints,
): readonly string[] {
  const setting = nameSetting('instanceType', hints);
  const because = seen.type === 'unknown' ? null : unfit(name, seen.type, architecture);
  if (because !== null) throw CommandFailed.of('instance-type-unavailable', 1, `${setting}: ${because}`);
  const having = seen.zones;
  const has = (zone: string): boolean => having === 'unknown' || having.includes(zone);
  const where = having === 'unknown' ? available : having;
  const missing = (zones ?? []).filter((zone) => !has(zone));
  if (missing.length > 0) {
    throw CommandFailed.of(
      'instance-type-unavailable',
      1,
      `${missing.join(' and ')} ${missing.length === 1 ? 'does' : 'do'} not offer the instance type ${name}, which is available in ${where.join(', ')}: specify other ${nameSetting('zones', hints)} or another ${setting}.`,
    );
  }
  if (zones !== null) return zones;
  const free = available.filter(has);
  if (free.length >= 3) return free.slice(0, 3);
  throw CommandFailed.of(
    'instance-type-unavailable',
    1,
    `Instance type ${name} is offered in ${String(free.length)} available zones of this region (${free.join(', ')}); a cluster needs three: specify another ${setting}.`,
  );
}
