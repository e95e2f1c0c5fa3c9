import { runScript } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { ClusterSession, Throwaway } from '@moult/operator/internal';
import { processClock } from '@moult/operator/internal/traffic';
import type { DrillParts as ReportedDrill } from '@moult/report/internal';
import { requireCapability, type ServiceDefinition } from '@moult/service';
import { connectToClients, dialMember, launchClientsMachine } from '../clients/clients-machine.js';
import { watchCluster } from '../cluster/watched-cluster.js';
import { createCluster, type CreationParts, readSessionStack } from '../scenario/create-cluster.js';
import { describeEnvironment } from '../request/environment.js';
import type { RehearsalRequest } from '../request/request.js';
import { deriveStart } from '../scenario/commands.js';
import { deriveScriptPrefix } from '../workload/script-prefix.js';
import { createFaults } from './faults.js';
import { type ApplicationRoute, createKeyValueClients } from './key-value-clients.js';
import { type AccessScope, openOperator } from './operator.js';
import { playStory } from './play-story.js';
import type { DrillClients } from './ports.js';
import { createScriptClients } from './script-clients.js';

/** Creates a cluster of the user's definition, and plays the recovery drill on it. Rejects if it could not begin, or after an interrupt. */
export async function runDrill(
  parts: CreationParts & { readonly request: RehearsalRequest },
  { session }: Throwaway,
): Promise<ReportedDrill> {
  const { request, service, place, images, show } = parts;
  const { own } = service;
  const { local: cloud } = place;
  if (own === undefined || cloud === null) throw new Error('a drill needs a definition and the local cloud');
  const { plan } = await createCluster(parts, session);
  const description = await readSessionStack(place, session);
  const asOperator: ApplicationRoute['asOperator'] = async (work) => {
    // Instances and secrets change during the drill, so no connection is kept.
    await using cluster = await watchCluster(session, description);
    return await work(cluster.reach);
  };
  await using opened = new AsyncDisposableStack();
  const { clients, scope } = await openClients(session, description, { asOperator, opened });
  const steps = await playStory({
    service: session.release.service,
    nodes: description.nodes.map(({ name }) => name),
    seed: request.seed,
    operator: await openOperator(deriveStart(own, service.from, images.from.id), session, scope),
    faults: createFaults({ cloud, session, description, service, asOperator }),
    clients,
    clock: { ...processClock, now: Date.now },
    signal: session.interrupts.first,
    say: (line) => show.say(line),
    beginPhase: (name) => show.phase(name),
  });
  return {
    cluster: own.to.name,
    service: { name: service.name, version: plan.serviceVersion },
    environment: await describeEnvironment(request, session, place),
    steps,
  };
}

/** Launches the application's machine, which stays in the VPC until `opened` is disposed of. */
async function openClients(
  session: ClusterSession,
  description: ClusterDescription,
  { asOperator, opened }: Pick<ApplicationRoute, 'asOperator'> & { readonly opened: AsyncDisposableStack },
): Promise<{ readonly clients: DrillClients; readonly scope: AccessScope }> {
  const service: ServiceDefinition = session.release.service;
  const { place } = opened.use(await launchClientsMachine(session, description));
  const { asked } = opened.use(await watchCluster(session, description)).route;
  const connect = () => connectToClients(place, asked);
  const addresses = new Map(description.nodes.map(({ name, serviceAddress }) => [name, serviceAddress]));
  const scripts = service.scriptedWorkload?.scripts;
  if (scripts !== undefined) {
    const prefix = deriveScriptPrefix(description.environment);
    const clients = createScriptClients({ scripts, addresses, prefix }, connect, session.interrupts.first);
    return { clients, scope: { defaultPrefix: prefix } };
  }
  const workload = await requireCapability(service, 'workload')();
  const shell = opened.use(await connect());
  const clients = createKeyValueClients(workload, {
    machine: {
      run: (script) => runScript(shell, script),
      forward: (port) => shell.forward('127.0.0.1', port),
    },
    serviceAddresses: addresses,
    dial: (node, port) => dialMember(shell, { node, address: addresses.get(node) ?? '', port }),
    asOperator,
  });
  return { clients, scope: workload.accessPrefix === undefined ? {} : { prefix: workload.accessPrefix } };
}
