import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as volumes from '../../backup/discard-volumes.js';
import * as restores from '../../backup/restore.js';
import { restore } from '../../testing/backup-commands.js';
import * as changes from '../../commands/apply/provisioned-change.js';
import { deployedSession } from '../../locate/recorded-sessions.js';
import { createDecline } from '../../messages/outcome.js';
import { BackupAccount } from '../../testing/backup-account.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { resolved } from '../../testing/definitions.js';
import { clusterTags, recordedSession, stateKey } from '../../testing/recorded-session.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { toExitCode } from '../../testing/to-exit-code.js';
import * as creation from '../rollout/create.js';
import { planStack } from '../rollout/apply-stack.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { runCommand, admitStep } from '../../testing/run-commands.js';
import { backupCommand } from '../../commands/backup/index.js';

interface Setup {
  readonly environment?: string;
  readonly nodes?: number;
  readonly isDamaging?: boolean;
  readonly state?: 'data-kept' | 'new' | 'running';
  /** The version that last used the kept data. Default: its volume has no such tag. */
  readonly lastUsed?: string;
  readonly session?: Partial<ClusterSession>;
}

const placement = { cidr: '192.168.0.0/16', zones: ['us-east-1a', 'us-east-1b', 'us-east-1c'] };
const accepted = 'Terraform is not started here';

/** Plans the stack of a service whose nodes all vote. Returns the reason of a refusal, or {@link accepted}. */
function plan({ environment = 'prod', nodes = 3, isDamaging = false, state = 'new', ...setup }: Setup) {
  const use = setup.lastUsed === undefined ? {} : { 'last-use': `vol-0a release ami-1 ${setup.lastUsed}` };
  const Tags = clusterTags({ node: 'consul-1', initialised: 'yes', block: '192.168.0.0/16', ...use });
  const Volumes = state === 'data-kept' ? [{ VolumeId: 'vol-0a', Tags }] : [];
  const { session, store } = recordedSession({ DescribeVolumesCommand: { Volumes } });
  if (state !== 'running') store.objects.delete(stateKey);
  const { release, config } = session;
  const service = {
    ...release.service,
    provisioning: { ...requireCapability(release.service, 'provisioning'), allNodesVote: true },
    findDataDamage: () => (isDamaging ? { because: 'members diverge', instead: '2' } : undefined),
  };
  return planStack(
    admitStep({
      ...session,
      config: { ...config, environment, nodes, ...(state !== 'running' && placement) },
      release: { ...release, service },
      ...setup.session,
    }),
  ).catch((error: unknown) => (error instanceof CommandFailed ? error.reasons.join() : errorMessage(error)));
}

test('only production is not created on a version that damages data', async () => {
  const isDamaging = true;
  expect(await plan({})).toBe(accepted);
  expect(await plan({ isDamaging })).toBe('unsafe-version');
  expect(await plan({ isDamaging, environment: 'live' })).toBe(accepted);
  const session = { requireRehearsal: true };
  expect(await plan({ isDamaging, environment: 'live', session })).toBe('unsafe-version');
});

test('four voters are refused in any environment, because one zone would hold half of them', async () => {
  for (let nodes = 3; nodes <= 15; nodes += 1)
    expect(await plan({ nodes, environment: 'staging' })).toBe(nodes === 4 ? 'unsafe-size' : accepted);
});

test.each<[string, Setup]>([
  ['a running cluster', { state: 'running', nodes: 3 }],
  ['a destroyed cluster whose data was kept', { state: 'data-kept' }],
  ['a restore', { session: { isRestoreTarget: true } }],
  ['a rehearsal', { session: { lifetime: { kind: 'throwaway', expires: '2030-01-01T00:00:00Z' } } }],
])('%s keeps its version and size', async (_, setup) => {
  expect(await plan({ nodes: 4, isDamaging: true, ...setup })).toBe(accepted);
});

test('kept data gets a version that damages data only if its volumes have it', async () => {
  const kept = { isDamaging: true, state: 'data-kept' } as const;
  expect(await plan({ ...kept, lastUsed: '1.7.3' })).toBe('unsafe-version');
  expect(await plan({ ...kept, lastUsed: '1.8.7' })).toBe(accepted);
});

test('the session of a definition knows whether it requires a rehearsal', () => {
  const to = { definition: resolved(), imageId: 'ami-1' };
  const cluster = definedConsul(to.definition, '.');
  expect(deployedSession(cluster, recordedSession().session, { to, from: null }).requireRehearsal).toBe(true);
});

test("a restore marks the session in which it creates a definition's cluster", async () => {
  const operator = new SimulatedOperator();
  const change = vi.spyOn(changes, 'readProvisionedChange');
  vi.spyOn(restores, 'restore').mockImplementation(async (_, { creator }) => (await creator?.())?.create());
  await operator.run('restore');
  expect(change.mock.calls.map(([, { isRestoreTarget }]) => isRestoreTarget)).toEqual([true]);
});

test("a restore marks the session in which it creates a release's cluster", async () => {
  const account = new BackupAccount();
  const confirm = () => Promise.resolve(true);
  await runCommand(backupCommand, account.session, {}, confirm);
  account.running = 0;
  const create = vi.spyOn(creation, 'create').mockRejectedValue(createDecline());
  vi.spyOn(volumes, 'replaceVolumes').mockResolvedValue();
  onTestFinished(() => void vi.restoreAllMocks());
  await toExitCode(account.session, restore(account.session, { id: undefined, from: undefined, confirm }));
  expect(create.mock.calls.map(([{ isRestoreTarget }]) => isRestoreTarget)).toEqual([true]);
});
