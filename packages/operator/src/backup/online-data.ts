import {
  type BackupManifest,
  buildStoppedGuard,
  dataPath,
  type RestoreEntry,
  runAsRoot,
  withdrawInitialise,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import {
  CommandFailed,
  type KeptState,
  type OnlineLoader,
  requireCapability,
  type RestoreContext,
  type RestorePreview,
} from '@moult/service';
import { readUnfinishedRestore } from '../state/restore-record.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import {
  recordsOf,
  secretsOf,
  type CommandSession,
  type AccountSession,
  type ClusterSession,
} from '../provisioned/session/cluster-session.js';
import { observeMembers, openSsh } from './cluster-state.js';
import { callMs } from './members.js';
import { chooseLoader, type RestoreJob, runOnEach } from './restore-data.js';
import type { RestoreNodes } from './restore-nodes.js';

type Backup = Pick<RestoreJob, 'isOwnBackup' | 'manifest' | 'snapshot'>;

function findOnlineLoader({ release }: AccountSession, manifest: BackupManifest): OnlineLoader | null {
  const loader = chooseLoader(requireCapability(release.service, 'backup'), manifest);
  return loader.kind === 'online' ? loader : null;
}

/** Whether a restore has begun to stop the members, so that their health no longer says anything about their data. */
function hasStopped(entry: RestoreEntry | null): entry is RestoreEntry {
  return entry !== null && entry.stage !== 'create' && entry.stage !== 'prepare';
}

function buildPreview(session: AccountSession, { snapshot, isOwnBackup = false }: Backup): RestorePreview {
  const { nodes: secrets, operators } = secretsOf(session);
  return { environment: session.config.environment, secrets, operators, snapshot, isOwnBackup };
}

/**
 * Before the confirmation: warns if the cluster cannot keep the state on which its clients depend. `stack` is null if the restore creates the
 * cluster. Returns null if the service keeps none, or an unfinished restore has settled the question.
 */
export async function previewKept(
  session: CommandSession,
  backup: Backup,
  {
    stack,
    unfinished,
  }: { readonly stack: ClusterDescription | null; readonly unfinished: RestoreEntry | null },
): Promise<KeptState | null> {
  const loader = findOnlineLoader(session, backup.manifest);
  const isSettled = hasStopped(unfinished) && (unfinished.reset !== true || unfinished.stage === 'finish');
  if (loader === null || isSettled) return null;
  if (stack !== null) await openSsh(session);
  await using opened = stack === null ? null : await openObservedCluster(session, stack);
  const kept = await loader.readKept({
    ...buildPreview(session, backup),
    ...(opened && { reach: opened.reach }),
  });
  if (kept.warning !== null) session.say(kept.warning);
  return kept;
}

/** Whether the members must be emptied, because the service loads backups while running, and not all members are healthy. */
export async function needsReset(
  session: ClusterSession,
  stack: ClusterDescription,
  manifest: BackupManifest,
): Promise<boolean> {
  if (findOnlineLoader(session, manifest) === null) return false;
  const entry = await readUnfinishedRestore(recordsOf(session));
  if (hasStopped(entry)) return entry.reset === true;
  await using opened = await openObservedCluster(session, stack);
  const members = await observeMembers(opened.observationPorts, stack);
  return members.filter(({ healthy }) => healthy).length < stack.nodes.length;
}

/** The stages of a restore that bring the backup to a running cluster. Each is idempotent. */
export class OnlineData {
  readonly #nodes: RestoreNodes;
  readonly #job: RestoreJob;
  readonly #loader: OnlineLoader;
  /** The state for emptied members. It may hold keys, so it is kept only in memory, and a resumed restore looks for it again. */
  #kept: KeptState | null = null;

  constructor(nodes: RestoreNodes, job: RestoreJob, loader: OnlineLoader) {
    this.#nodes = nodes;
    this.#job = job;
    this.#loader = loader;
  }

  /**
   * Reads the state to keep, if the members are going to be emptied. Safety rule: they are not if that would cut clients off, and the
   * confirmation has not said so.
   * @throws {CommandFailed} (4)
   */
  async keepState(): Promise<void> {
    if (this.#job.reset !== true) return;
    const { leased, cluster } = this.#nodes;
    const { session } = leased;
    const kept = await this.#loader.readKept({ ...buildPreview(session, this.#job), reach: cluster.reach });
    if (kept.warning !== null && this.#job.hasWarned !== true) {
      const because = 'The cluster has changed since the confirmation. Run the restore again to accept this:';
      throw CommandFailed.of('member-unhealthy', 4, [because, kept.warning], session.hints.again);
    }
    this.#kept = kept;
    session.say('not all members are healthy, so all start empty before they load the backup');
  }

  /** Empties every member, if some were unhealthy. */
  async load(): Promise<void> {
    const nodes = this.#nodes;
    if (this.#job.reset !== true) return;
    // Until here the restore can be abandoned, and the cluster keeps the state that it has.
    await this.#kept?.record();
    const reset = this.#loader.buildResetScript(dataPath, this.#kept?.data ?? null);
    const script = `${buildStoppedGuard(nodes.target.service.name)}\n${reset}\nsync -f ${dataPath}`;
    // Stops all members again, because one may have been started by hand while the restore was interrupted.
    await runOnEach(nodes.members, (member) => nodes.stop(member));
    await runOnEach(nodes.members, async (member) => {
      await nodes.mount(member);
      await nodes.retry(`${member.name} to be emptied`, () => runAsRoot(nodes.scripts(member), script));
    });
  }

  /** Loads the backup into the started members. */
  async upload(context: RestoreContext): Promise<void> {
    const nodes = this.#nodes;
    const warning = await nodes.retry('the backup to load', () =>
      this.#loader.load(context, this.#kept?.data ?? null),
    );
    if (warning !== null) nodes.leased.session.say(`warning: ${warning}`);
    if (this.#job.reset !== true) return;
    // Safety rule: an instance must not keep the permission to format its volume and to bootstrap a cluster.
    const instances = nodes.members.map(({ instance }) => instance);
    await nodes.retry('the permission to bootstrap to be withdrawn', () =>
      withdrawInitialise({ ec2: nodes.target.clients.ec2Reads, now: Date.now }, instances, {
        notAfter: Date.now() + callMs,
      }),
    );
  }
}
