import type { ServiceDefinition } from '@moult/service';
import { onTestFinished, vi } from 'vitest';
import type { Frontend } from '../messages/frontend.js';
import { createTestFrontend } from './test-frontend.js';
import { SimulatedAccount, simulatedSettings } from './simulated-account.js';
import { SimulatedOperator } from './simulated-operator.js';
import type { Caller } from '../commands/execute.js';
import { SimulatedReleases } from './simulated-releases.js';
import type { LocatedCluster } from '../locate/located-cluster.js';
import { commandHints } from '../messages/command-hints.js';
import type { AdoptedScenario } from './adopted-scenario.js';
import { locateByAdoption } from '../locate/by-adoption.js';
import { awsClients } from './aws-clients.js';
import type { DefinedCluster } from '../locate/defined-cluster.js';
import * as clients from '../account/open-account.js';
import * as accounts from '../adopted/cluster/account.js';
import * as records from '../adopted/cluster/record.js';
import * as connections from '../adopted/open-adopted.js';
import * as reports from '../rollout/report/write-report.js';
import * as sessions from '../provisioned/session/open-session.js';

const confirm = (): Promise<boolean> => Promise.resolve(true);
const openFrontend = (): Frontend => createTestFrontend();
const dispose = { [Symbol.dispose]: () => undefined, [Symbol.asyncDispose]: () => Promise.resolve() };

/** Keeps the commands that open no cluster off the network: they get the simulated account, or clients that are denied everything. */
function shareAccount({ session }: SimulatedAccount): void {
  vi.spyOn(clients, 'openClients').mockReturnValue({ ...awsClients({}), ...dispose });
  vi.spyOn(sessions, 'openAccountSession').mockImplementation((options) =>
    Promise.resolve({ ...session, ...options, ...dispose }),
  );
}

/** The caller of commands on a simulated cluster of a definition. */
export function callDefined(operator: SimulatedOperator): Caller {
  shareAccount(operator.account);
  return operator.createCaller();
}

/** The caller of the commands of `infra-vN`, on a simulated cluster of `infra-v1`. `capabilities` are added to its service. */
export function callRelease(version: string, capabilities: Partial<ServiceDefinition> = {}): Caller {
  const releases = new SimulatedReleases({
    seed: 1,
    nodes: 3,
    strategy: 'swap',
    needs: 'all',
    canDowngrade: true,
  });
  const { session } = releases.account;
  // A report would ask Terraform for its version.
  vi.spyOn(reports, 'writeReport').mockResolvedValue('report: none');
  shareAccount(releases.account);
  vi.spyOn(sessions, 'openSession').mockImplementation((options) =>
    Promise.resolve({ ...session, ...options, ...dispose }),
  );
  const built = releases.buildRelease(version);
  const release = { ...built, service: { ...built.service, ...capabilities } };
  const config = { ...session.config, strategy: 'swap', settings: simulatedSettings } as const;
  const located: LocatedCluster = {
    kind: 'provisioned',
    hints: commandHints(release.name, 'status', 'bin'),
    variables: {},
    definition: null,
    readStart: () => ({
      config,
      release,
      cloud: session.cloud,
      credentials: undefined,
      home: session.folder,
    }),
  };
  return { locate: () => Promise.resolve(located), openFrontend, confirm };
}

/** The caller of commands on a simulated adopted cluster. With `definition`, it is located through that. */
export function callAdopted(
  { session: { account, cluster, opened } }: AdoptedScenario,
  definition: DefinedCluster | null = null,
): Caller {
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(accounts, 'withAdoptedAccount').mockImplementation(({ frontend, hints }, work) =>
    work({ ...account, frontend, hints }),
  );
  vi.spyOn(records, 'readAdopted').mockResolvedValue(cluster);
  vi.spyOn(connections, 'openAdopted').mockResolvedValue({ ...opened, ...dispose });
  const located = locateByAdoption(cluster.name, {
    args: [],
    options: {},
    environment: {},
    services: account.services,
  });
  return {
    locate: () => Promise.resolve({ ...located, definition }),
    openFrontend: () => createTestFrontend({ folder: account.folder }),
    confirm,
  };
}
