import { newClients } from '@moult/aws';
import { closeClients, expectBucketOwner } from '@moult/aws/internal';
import { openForObservation, sshRoute } from '@moult/operator/internal';
import type { ClusterConnection, ServiceDefinition } from '@moult/service';
import type { ClusterRoute } from './messages.js';

/** Connects a child process to a cluster as the operator. Disposal closes its SSH sessions and AWS clients. */
export function openRoute(
  route: ClusterRoute,
  service: ServiceDefinition,
): AsyncDisposable & { readonly reach: ClusterConnection } {
  const clients = newClients(route.client);
  if (route.stateBucketOwner !== undefined) expectBucketOwner(clients.s3, route.stateBucketOwner);
  const cluster = openForObservation({ ...route, ...sshRoute(route.asked), clients, service });
  return {
    reach: cluster.reach,
    [Symbol.asyncDispose]: async () => {
      closeClients(clients);
      await cluster[Symbol.asyncDispose]();
    },
  };
}
