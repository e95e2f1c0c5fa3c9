import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { assemble } from './assemble.js';
import { provideBaseImages } from './base-image.js';
import type { Context } from './context.js';
import type { DamagedImage } from './image-store/folder.js';
import { CallLog } from './endpoint/calls.js';
import { allFaults } from './fault-control/all-faults.js';
import { control, controlPath } from './fault-control/control.js';
import { roleCredentialSeconds } from './faults/effects.js';
import { Faults } from './faults/faults.js';
import { gateway } from './endpoint/gateway.js';
import { KeyRing, type AccessKey } from './endpoint/keys.js';
import { LaggingParameters } from './endpoint/lagging-parameters.js';
import { answerPeer } from './endpoint/peer-route.js';
import { peerImagesPath } from './image-store/peer-images.js';
import { listen, type Endpoint } from './endpoint/server.js';
import { admitMembersOfDefaultVpc } from './firewall/default-group.js';
import { factsBySource } from './imds-view.js';
import { handleMachineExit } from './lifecycle/exited.js';
import { applyLink, effectiveLink } from './operator-link.js';
import { MachineFaults } from './machine-faults/machine-faults.js';
import { createDockerHost } from './docker-host.js';
import type { Software } from './machines/port.js';
import { probeEnforcement } from './machines/traffic-self-test.js';
import { openSharedAccount } from './endpoint/shared-account.js';
import { MotoClient, type SharedAccount } from './moto/client.js';
import { requireSupportedHost } from './host-support.js';
import { startMoto } from './moto/process.js';
import { defaultAccountId, type HostWiring, type Settings, type StartOptions } from './options.js';
import { announce, withdraw } from './running-clouds.js';
import { RoleCredentialStore } from './role-credentials.js';
import { systemClock } from './model/clock.js';
import type { Teardown } from './teardown.js';

/** The components of a running cloud. */
export interface CloudParts {
  readonly endpoint: Endpoint;
  readonly credentials: AccessKey;
  readonly keys: KeyRing;
  readonly context: Context;
  readonly machineFaults: MachineFaults;
  readonly log: CallLog;
  readonly damagedImages: readonly DamagedImage[];
  readonly software: readonly Software[];
  readonly teardown: Teardown;
}

/** Starts a cloud's components in order, and registers each one's shutdown with `teardown`. Throws if a requirement is missing. */
export async function startCloud(
  settings: Settings,
  options: StartOptions,
  teardown: Teardown,
): Promise<CloudParts> {
  const plane = await startControlPlane(settings, options, teardown);
  const failing = startFaults(settings, teardown);
  const context = await startMachines(settings, options, { ...plane, ...failing, teardown });
  const log = await openState(settings, teardown);
  if (settings.baseImage !== false) {
    const first = settings.baseImage === true ? 'now' : settings.baseImage;
    await provideBaseImages(context, { offered: settings.baseImages, first, tell: options.tell });
  }
  const damagedImages = await context.imageStore.load();
  const machineFaults = new MachineFaults(context, settings.seed);
  await applyLink({ endpoint: plane.endpoint, host: context.host }, effectiveLink(settings));
  serve(settings, plane, { context, machineFaults, log });
  const { endpoint, credentials, motoVersion } = plane;
  const software = [...context.host.software, { name: 'moto', version: motoVersion ?? 'unknown' }];
  const { cloudId, region, registryDir } = settings;
  await announce(registryDir, {
    cloudId,
    endpoint: endpoint.url,
    region,
    credentials,
    ...ownAccountId(settings),
  });
  teardown.add(() => withdraw(registryDir, cloudId));
  return {
    endpoint,
    credentials,
    keys: plane.keys,
    context,
    machineFaults,
    log,
    damagedImages,
    software,
    teardown,
  };
}

function ownAccountId({ accountId }: Settings): { readonly accountId?: string } {
  return accountId === defaultAccountId ? {} : { accountId };
}

/** The control plane: the listening endpoint, its access keys and the moto server. */
interface Plane {
  readonly endpoint: Endpoint;
  readonly keys: KeyRing;
  readonly credentials: AccessKey;
  /** Undefined if this cloud has its own IAM. */
  readonly account: SharedAccount | undefined;
  readonly motoPort: number;
  readonly motoVersion: string | undefined;
  readonly moto: MotoClient;
}

async function startControlPlane(
  settings: Settings,
  options: StartOptions,
  teardown: Teardown,
): Promise<Plane> {
  if (options.host === undefined) await requireSupportedHost();
  const endpoint = await listen(settings.port);
  teardown.add(() => endpoint[Symbol.asyncDispose]());
  const keys = new KeyRing();
  const account = await openSharedAccount(settings.accountOf);
  const credentials = settings.accountOf?.credentials ?? keys.issueRoot();
  keys.admit(credentials.accessKeyId, 'root');
  // Start the firewall self-test now, so that it runs in parallel with moto's startup. The host awaits its result later.
  if (options.host === undefined) void probeEnforcement();
  const server = await startMoto(settings.cloudId, process.env, ownAccountId(settings).accountId);
  teardown.add(() => server[Symbol.asyncDispose]());
  const moto = new MotoClient(server.port, settings.region, account);
  const { port: motoPort, version: motoVersion } = server;
  return { endpoint, keys, credentials, account, motoPort, motoVersion, moto };
}

/** Starts the machine host and assembles the context for actions. */
async function startMachines(
  settings: Settings,
  options: StartOptions,
  { endpoint, keys, moto, faults, signal, teardown }: Plane & Failing & { readonly teardown: Teardown },
): Promise<Context> {
  const roles = new RoleCredentialStore(moto, keys, {
    accountId: settings.accountId,
    region: settings.region,
    clock: systemClock,
    signal,
    shortened: (roleName, instanceId) => roleCredentialSeconds(faults, roleName, instanceId),
  });
  const late: { context?: Context } = {};
  const host = await (options.host ?? createDockerHost)(
    wiring(settings, endpoint, { roles, context: () => requireContext(late.context) }),
  );
  teardown.add(() => host[Symbol.asyncDispose]());
  await admitMembersOfDefaultVpc(moto);
  const context = assemble(settings, { moto, host, roleKeys: roles, faults });
  late.context = context;
  teardown.add(() => context.work.stop());
  const unsubscribe = host.machines.onExit((instanceId) => handleMachineExit(context, instanceId));
  teardown.add(() => {
    unsubscribe();
    return Promise.resolve();
  });
  return context;
}

/** Creates the cloud's state directory and opens the call log in it. */
async function openState(settings: Settings, teardown: Teardown): Promise<CallLog> {
  await mkdir(join(settings.stateDir, 'host'), { recursive: true, mode: 0o700 });
  teardown.addLast(() => rm(settings.stateDir, { recursive: true, force: true }));
  const log = new CallLog(callLogPath(settings));
  teardown.add(() => log.close());
  return log;
}

/** Starts serving the AWS APIs and the fault control API. */
function serve(
  settings: Settings,
  { endpoint, keys, credentials, account, motoPort }: Plane,
  { context, machineFaults, log }: Pick<CloudParts, 'context' | 'machineFaults' | 'log'>,
): void {
  const every = allFaults(context.faults, machineFaults);
  const api = gateway({
    context,
    motoPort,
    account,
    keys,
    log,
    settings,
    parameters: new LaggingParameters(context),
  });
  endpoint.serve((exchange) => {
    const { pathname } = exchange.url;
    if (pathname === peerImagesPath) return answerPeer(context, credentials.secretAccessKey, exchange);
    return pathname.startsWith(controlPath)
      ? control(every, credentials.secretAccessKey, exchange)
      : api(exchange);
  });
}

/** The fault manager and the cloud's shutdown signal. */
interface Failing {
  readonly faults: Faults;
  /** Aborted when the cloud goes down. */
  readonly signal: AbortSignal;
}

/** Creates the fault manager. Its blocked operations and pending timers are released when the cloud stops. */
function startFaults(settings: Settings, teardown: Teardown): Failing {
  const end = new AbortController();
  teardown.add(() => {
    end.abort();
    return Promise.resolve();
  });
  const faults = new Faults({ seed: settings.seed, clock: systemClock, signal: end.signal });
  if (settings.throttling === 'ec2') faults.add({ kind: 'throttling', name: 'throttling' });
  return { faults, signal: end.signal };
}

function wiring(
  settings: Settings,
  endpoint: Endpoint,
  asked: { readonly roles: RoleCredentialStore; readonly context: () => Context },
): HostWiring {
  return {
    cloudId: settings.cloudId,
    stateDir: settings.stateDir,
    registryDir: settings.registryDir,
    endpointPort: endpoint.port,
    directEndpointPort: endpoint.directPort,
    region: settings.region,
    facts: factsBySource(asked.context),
    credentials: (roleName, instanceId) => asked.roles.current(roleName, instanceId),
  };
}

/**
 * Returns the cloud's shared state, or throws during startup. The callbacks that use it run only once instances exist, which is after
 * startup.
 */
function requireContext(context: Context | undefined): Context {
  if (context === undefined) throw new Error('the cloud is still starting');
  return context;
}

/** Returns the call log's path, which is inside the directory that `down --all` removes. */
export function callLogPath(settings: Settings): string {
  return join(settings.stateDir, 'host', 'calls.jsonl');
}
