import * as publicAws from '@moult/aws';
import type { KeyValueClient } from '@moult/service';
import { onTestFinished, vi } from 'vitest';
import * as logins from '../account/login.js';
import * as accounts from '../account/open-account.js';
import type { ClusterDefinition } from '../account/settings/define-cluster.js';
import * as builds from '../commands/build/build-context.js';
import type { Caller } from '../commands/execute.js';
import * as throwaways from '../commands/rehearse/throwaway.js';
import * as releases from '../commands/test-upgrade/previous-release.js';
import { locateByDefinition } from '../locate/by-definition.js';
import { openSession } from '../provisioned/session/open-session.js';
import { type BuildCloud, buildProject } from './build-project.js';
import { MemoryImages } from './memory-images.js';
import { recordedSession } from './recorded-session.js';
import { callDefined, callRelease } from './simulated-callers.js';
import { SimulatedOperator } from './simulated-operator.js';
import { createTestFrontend } from './test-frontend.js';

/** The caller of a command, and the means to see an effect that its result does not show. */
export interface CommandSetup extends Caller {
  /** Fields that the request needs for `readState`. */
  readonly request?: object;
  readonly readState?: () => unknown;
}

const dispose = { [Symbol.dispose]: () => undefined, [Symbol.asyncDispose]: () => Promise.resolve() };

/** Clients whose credentials are valid, in an account that offers the instance type in every zone. */
function createClients(): ReturnType<typeof accounts.openClients> {
  const identity = { Account: '111111111111', Arn: 'arn:aws:iam::111111111111:root' };
  const offers = ['a', 'b', 'c'].map((zone) => ({ InstanceType: 't3.small', Location: `us-east-1${zone}` }));
  const { session } = recordedSession({
    GetCallerIdentityCommand: identity,
    DescribeInstanceTypeOfferingsCommand: { InstanceTypeOfferings: offers },
    DescribeInstanceTypesCommand: {
      InstanceTypes: [{ InstanceType: 't3.small', ProcessorInfo: { SupportedArchitectures: ['x86_64'] } }],
    },
  });
  return { ...session.clients, ...dispose };
}

/** A defined cluster in an account that meets the prerequisites. */
export function setUpReadyAccount(): CommandSetup {
  const caller = callDefined(new SimulatedOperator());
  vi.spyOn(accounts, 'openClients').mockReturnValue(createClients());
  vi.spyOn(logins, 'loginFor').mockResolvedValue({ kind: 'agent', socket: '/nowhere' });
  return caller;
}

/** A project with these changes to its definition, in an account without images. The state is the images that are built and pinned. */
export async function setUpProject(changes: Partial<ClusterDefinition> = {}): Promise<CommandSetup> {
  const [project, images] = [await buildProject(), new MemoryImages()];
  await project.define(changes);
  const cloud: BuildCloud = images;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(builds, 'openBuildContext').mockImplementation((_, signal, frontend) =>
    Promise.resolve({ ...cloud, ...dispose, say: frontend.say, signal, frontend, now: () => new Date() }),
  );
  return {
    locate: async () => locateByDefinition(await project.load('prod')),
    openFrontend: () => createTestFrontend(),
    confirm: () => Promise.resolve(true),
    readState: async () => ({ built: [...images.images.keys()], pinned: await project.pins() }),
  };
}

/**
 * The release `infra-vN`, whose throwaway environment is the simulated cluster of `infra-v1`. The state is the commands that the previous
 * release has run, the number of stored values, and whether the environment was removed.
 */
export function setUpThrowaway(version: string): CommandSetup {
  const state = { previous: [] as string[], values: 0, isRemoved: false };
  const stored = new Map<string, string>();
  const client: Pick<KeyValueClient, 'missing' | 'write'> = {
    write: (key, value) => Promise.resolve(void (state.values = stored.set(key, value).size)),
    missing: (values) =>
      Promise.resolve([...values.keys()].filter((key) => stored.get(key) !== values.get(key))),
  };
  const caller = callRelease(version, { keyValue: () => Promise.resolve(client as KeyValueClient) });
  const clients = createClients();
  vi.spyOn(publicAws, 'newClients').mockReturnValue(clients);
  const run = (command: string): Promise<number> =>
    Promise.resolve(state.previous.push(command)).then(() => 0);
  vi.spyOn(releases, 'installRelease').mockResolvedValue({ what: 'infra-v1', run, ...dispose });
  // A real environment's removal would start Terraform.
  vi.spyOn(throwaways, 'openThrowaway').mockImplementation(async (options) => {
    const remove = (): Promise<void> => Promise.resolve(void (state.isRemoved = true));
    return { session: await openSession(options), login: { privateKey: 'key' }, remove } as never;
  });
  return { ...caller, readState: () => state };
}
