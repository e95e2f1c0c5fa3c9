import { tmpdir } from 'node:os';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import { errorMessage, type ObservedService } from '@moult/rolling-upgrade/internal';
import { type ClusterConnection, requireCapability, type ServiceDefinition } from '@moult/service';

/** An observation of no members, for rules that are needed before any member responds. */
export const emptyObservation: ObservedService = { members: [], guard: { kind: 'unread' }, unsafe: [] };

/** Observes a service's members outside a run. */
export function observerOf(
  service: ServiceDefinition,
  connection: ClusterConnection,
  acceptedRevivals?: readonly string[],
): Pick<ServiceDriver, 'look'> {
  // A driver that only observes gets placeholder rules and a placeholder snapshot folder, because observing uses neither.
  return (
    service.observer?.(connection, acceptedRevivals) ??
    service.driver({ connection, rules: service.rules(emptyObservation, ''), snapshots: tmpdir() })
  );
}

/** Test values in a cluster. */
export interface ClusterValues {
  /** Writes through the first member that accepts all values. Rejects with the first member's error if none does. */
  write(values: ReadonlyMap<string, string>): Promise<void>;
  /** Returns `KEY on NODE` for each value that is missing from a member's local data. */
  missing(values: ReadonlyMap<string, string>): Promise<readonly string[]>;
}

/**
 * Writes and reads test values.
 * @throws {CommandFailed} (1) if the service lacks the capability `keyValue`.
 */
export function clusterValues(service: ServiceDefinition, connection: ClusterConnection): ClusterValues {
  const connect = requireCapability(service, 'keyValue').bind(service, connection);
  return {
    write: async (values) => {
      const errors: unknown[] = [];
      for (const node of connection.nodes) {
        try {
          const member = await connect(node);
          for (const [key, value] of values) await member.write(key, value);
          return;
        } catch (error) {
          errors.push(error);
        }
      }
      // Only the leader's error may name the cause.
      throw new AggregateError(errors, errors.map(errorMessage).join('; '));
    },
    missing: async (values) => {
      const perNode = connection.nodes.map(async (node) =>
        (await (await connect(node)).missing(values)).map((key) => `${key} on ${node}`),
      );
      return (await Promise.all(perNode)).flat();
    },
  };
}
