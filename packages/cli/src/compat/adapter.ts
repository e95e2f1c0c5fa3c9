import type { ClusterSecrets } from '@moult/aws';
import { type Provisioning, requireCapability, type ServiceDefinition } from '@moult/service';
import { clusterValues, observerOf } from '@moult/operator';
import type { Service } from './service.js';

/**
 * Maps each built-in legacy `Service` to its original properties and its `ServiceDefinition`. If a program has not modified the service,
 * that definition is used, because it has more capabilities.
 */
const builtIn = new WeakMap<Service, { readonly members: Service; readonly definition: ServiceDefinition }>();

/** Converts a legacy `Service` to a `ServiceDefinition`. A `ServiceDefinition` is returned unchanged. */
export function serviceDefinition(service: Service | ServiceDefinition): ServiceDefinition {
  if ('contractVersion' in service) return service;
  const known = builtIn.get(service);
  const keys = Object.keys(service) as (keyof Service)[];
  return known !== undefined && keys.every((key) => service[key] === known.members[key])
    ? known.definition
    : adapt(service);
}

function adapt(service: Service): ServiceDefinition {
  const { name, renewal, rpcTls, authority, access, client } = service;
  // Legacy services expect Moult's concrete classes where `ServiceDefinition` declares interfaces. The casts are safe, because Moult passes
  // those classes.
  const optional = withoutUndefined({
    rotations: withoutUndefined({ default: renewal, rpc: rpcTls, authority }),
    access,
    client,
  }) as Pick<ServiceDefinition, 'access' | 'client' | 'rotations'>;
  return {
    contractVersion: 1,
    name,
    rules: (seen, version) => service.rules(seen, version),
    driver: ({ rules, connection, snapshots, snapshotKey }) =>
      service.driver(rules, connection, snapshots, snapshotKey),
    observer: (connection) => service.looker(connection),
    provisioning: provisioningOf(service),
    keyValue: async (connection, node) => {
      const writer = await service.writer(connection, node);
      return {
        write: async (key, value, limits) => {
          await writer.writeKey({ key, value }, limits);
        },
        delete: (key, limits) => writer.deleteKey(key, limits),
        missing: async (values) => {
          const missing = await service.members(connection).missing(values);
          return [...values.keys()].filter((key) => missing.includes(`${key} on ${node}`));
        },
      };
    },
    ...optional,
  };
}

function provisioningOf(service: Service): Provisioning {
  const { loginUser, peerPorts, operatorSecrets, operatorOnlySecrets, sharedSecret } = service;
  return {
    loginUser,
    peerPorts,
    operatorSecrets,
    instanceTags: service.instanceTags.bind(service),
    ensureSecrets: service.ensureSecrets.bind(service),
    missingFeatures: async (secrets: ClusterSecrets, operators?: ClusterSecrets) => [
      ...((await service.letsEverybodyIn?.(secrets, operators)) === true ? ['authentication' as const] : []),
      ...((await service.callsWithoutTls?.(secrets)) === true ? ['rpc-tls' as const] : []),
    ],
    inspectCommand: { anonymous: service.byHand, authenticated: service.byHandWithLogin ?? service.byHand },
    ...withoutUndefined({ awsCalls: service.calls, operatorOnlySecrets, sharedSecret }),
  };
}

/** Converts a built-in `ServiceDefinition` to the legacy `Service` interface, for existing programs that read or spread one. */
export function asService(definition: ServiceDefinition): Service {
  const { name, rotations = {}, access, client } = definition;
  const provisioning = requireCapability(definition, 'provisioning');
  const { loginUser, peerPorts, operatorSecrets, operatorOnlySecrets, sharedSecret } = provisioning;
  const service: Service = {
    name,
    loginUser,
    peerPorts,
    operatorSecrets,
    rules: (seen, version) => definition.rules(seen, version),
    instanceTags: (description) => provisioning.instanceTags(description),
    ensureSecrets: (...args) => provisioning.ensureSecrets(...args),
    letsEverybodyIn: async (...stores) =>
      (await provisioning.missingFeatures?.(...stores))?.includes('authentication') === true,
    callsWithoutTls: async (secrets) =>
      (await provisioning.missingFeatures?.(secrets))?.includes('rpc-tls') === true,
    driver: (rules, connection, snapshots, snapshotKey) =>
      definition.driver({ connection, rules, snapshots, snapshotKey }),
    looker: (connection) => observerOf(definition, connection),
    members: (connection) => clusterValues(definition, connection),
    writer: async (connection, node) => {
      const member = await requireCapability(definition, 'keyValue')(connection, node);
      return {
        label: node,
        writeKey: ({ key, value }, limits) => member.write(key, value, limits),
        deleteKey: (key, limits) => member.delete(key, limits),
      };
    },
    byHand: provisioning.inspectCommand.anonymous,
    ...withoutUndefined({
      byHandWithLogin: provisioning.inspectCommand.authenticated,
      calls: provisioning.awsCalls,
      renewal: rotations['default'],
      rpcTls: rotations['rpc'],
      authority: rotations['authority'],
      operatorOnlySecrets,
      sharedSecret,
      access,
      client,
    }),
  };
  builtIn.set(service, { members: { ...service }, definition });
  return service;
}

type Defined<Values> = { [Key in keyof Values]?: Exclude<Values[Key], undefined> };

function withoutUndefined<Values extends object>(values: Values): Defined<Values> {
  return Object.fromEntries(
    Object.entries(values).filter(([, value]) => value !== undefined),
  ) as Defined<Values>;
}
