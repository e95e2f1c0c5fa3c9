import type { ClusterRelease } from '@moult/operator';
import { serviceDefinition } from './adapter.js';
import type { Service } from './service.js';

/** A release whose service implements the legacy `Service` interface. */
export interface InfraRelease extends Omit<ClusterRelease, 'previous' | 'service'> {
  readonly service: Service;
  /** The release that an upgrade starts from and a rollback returns to. */
  readonly previous?: InfraRelease;
}

/** Converts the services of a release and of all its predecessors to `ServiceDefinition`. */
export function clusterRelease({
  service,
  previous,
  ...rest
}: ClusterRelease | InfraRelease): ClusterRelease {
  const release = { ...rest, service: serviceDefinition(service) };
  return previous === undefined ? release : { ...release, previous: clusterRelease(previous) };
}
