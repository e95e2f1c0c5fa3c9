import { dataPath, runAsRoot, volumeUseCommand } from '@moult/aws/internal';
import { FailureWatch, listFailures, type Observation } from '@moult/rolling-upgrade/internal';
import { type BackupSupport, requireCapability, type RestoreContext } from '@moult/service';
import { describeCauses, refuseFailedMembers } from '../rollout/diagnosis/remedies.js';
import { readRevokedLogins } from '../provisioned/logins/login-journal.js';
import { RestoredLogins } from '../provisioned/logins/restored-logins.js';
import { nodesOf } from '../provisioned/engine/release-of.js';
import { secretsOf } from '../provisioned/session/cluster-session.js';
import { accessContext } from '../provisioned/session/cluster-secrets.js';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import { ArchiveData } from './archive-data.js';
import { undoRunSettings } from './backup-content.js';
import { OnlineData } from './online-data.js';
import { chooseLoader, RestoreData, type RestoreJob } from './restore-data.js';
import type { RestoreNodes } from './restore-nodes.js';

/** Stops every member, then starts a snapshot of every data volume. Returns the snapshots' IDs. */
export async function stopAndSnapshot(nodes: RestoreNodes): Promise<readonly string[]> {
  for (const member of nodes.members) await nodes.stop(member);
  const snapshots: string[] = [];
  for (const member of nodes.members) {
    const snapshot = await nodes.takeSnapshot(member);
    nodes.leased.session.say(`${member.name} is stopped; its previous data is in ${snapshot}`);
    snapshots.push(snapshot);
  }
  return snapshots;
}

/** The stages of a restore. Each is idempotent. */
export class RestoreStages {
  /** The service's warnings about the restored cluster, once `finish` has passed. */
  cautions: readonly string[] = [];
  readonly #nodes: RestoreNodes;
  readonly #job: RestoreJob;
  readonly #data: ArchiveData | OnlineData | RestoreData;
  readonly #support: BackupSupport;
  readonly #logins: RestoredLogins | null;
  readonly #failureWatch = new FailureWatch();
  #isStarted = false;

  constructor(nodes: RestoreNodes, job: RestoreJob) {
    this.#nodes = nodes;
    this.#job = job;
    const { time, restore, manifest, saved } = job;
    const { environment } = manifest;
    this.#support = requireCapability(nodes.target.service, 'backup');
    const loader = chooseLoader(this.#support, manifest);
    if (time !== undefined) this.#data = new ArchiveData(nodes, restore, { time, environment });
    else if (loader.kind === 'online') this.#data = new OnlineData(nodes, job, loader);
    else this.#data = new RestoreData(nodes, job, loader);
    this.#logins = RestoredLogins.open(nodes.leased.session, {
      restore,
      environment,
      at: time ?? manifest.at,
      saved,
    });
  }

  /** Reads the state that the cluster keeps from members that are about to be emptied. */
  async keepState(): Promise<void> {
    if (this.#data instanceof OnlineData) await this.#data.keepState();
  }

  async prepare(): Promise<void> {
    if (!(this.#data instanceof OnlineData)) await this.#data.prepare();
  }

  async stop(): Promise<void> {
    await stopAndSnapshot(this.#nodes);
  }

  async load(): Promise<void> {
    await this.#data.load(await this.#readRevokedLogins());
    const { members, target, serviceVersion } = this.#nodes;
    // Without a new tag, a volume that was created from a snapshot would still count as stale, and a repair could pick an older image.
    for (const { volumeId, image: imageId } of members) {
      const use = { release: target.description.release, imageId, serviceVersion };
      await target.clients.ec2Reads.send(volumeUseCommand(volumeId, use));
    }
  }

  /** Starts every member, and loads the snapshot if the service does that online. */
  async start(): Promise<void> {
    await this.#shareMarkers();
    await this.#restoreSecrets();
    await this.#removeForeignMembers();
    const { admission } = this.#support;
    await this.#startMembers(admission?.closeScript, this.#job.reset === true ? 'form' : 'rejoin');
    if (this.#data instanceof OnlineData)
      await this.#data.upload({ ...this.#buildContext(), revokedLogins: await this.#readRevokedLogins() });
    if (admission !== undefined) {
      await this.#nodes.retry('the members to admit clients', () => admission.open(this.#buildContext()));
      // `repairLogins` of such a service can take hours, during which clients are served.
      await this.#revokeLogins();
    }
    this.#nodes.leased.session.say('the members are running with the data of the backup');
    if (this.#data instanceof RestoreData) await this.#data.cleanUp();
  }

  /** Repairs the service's credentials after the load, and waits until every member is healthy. */
  async finish(): Promise<void> {
    const nodes = this.#nodes;
    const { description } = nodes.target;
    const release = { cluster: description.cluster, nodes: nodesOf(description) };
    // A resumed restore may have launched an instance, whose member is stopped.
    if (!this.#isStarted) await this.#startMembers();
    await this.#releaseLocks();
    await nodes.retry('the members to form the cluster', () =>
      this.#support.repairLogins(this.#buildContext()).catch(async (error: unknown) => {
        this.#refuseFailures(await observeUntilHealthy(nodes.cluster.ports, release, 1));
        throw error;
      }),
    );
    // A leader that the others clone may commit no change until the first of them has finished.
    const loader = chooseLoader(this.#support, this.#job.manifest);
    if (loader.kind === 'online' || loader.clonesLeader !== true) await this.#revokeLogins();
    await nodes.retry('the grants of applications', async () =>
      this.#logins?.addGrants(this.#buildContext()),
    );
    await nodes.perform('the original settings', (call) =>
      undoRunSettings(nodes.cluster.ports.driver, this.#job.manifest, call),
    );
    this.cautions = await nodes.retry('every member to be healthy', async () => {
      const seen = await observeUntilHealthy(nodes.cluster.ports, release);
      const { service } = seen;
      const unhealthy = nodes.cluster.reach.nodes.filter(
        (name) =>
          !service.members.some(
            ({ node, answer }) => node === name && answer.kind === 'answered' && answer.healthy,
          ),
      );
      if (unhealthy.length === 0) return service.cautions ?? [];
      this.#refuseFailures(seen);
      const causes = new Set([
        ...service.unsafe.map(({ because }) => because),
        ...describeCauses({ service }),
      ]);
      throw new Error([`not healthy: ${unhealthy.join(', ')}`, ...causes].join('; '));
    });
    await this.#revokeLogins();
    await nodes.retry('the grants of applications', async () =>
      this.#logins?.settleGrants(this.#buildContext()),
    );
    await this.#sayDisabled();
  }

  /** The restore replaces a lost instance itself, and a member that is copying the data may still count as stale. */
  #refuseFailures(seen: Observation): void {
    const failures = listFailures(seen).filter(({ kind }) => !/^instance-|^stale-data$/.test(kind));
    refuseFailedMembers(this.#failureWatch.confirm(seen.at, failures), this.#nodes.leased.session.hints);
  }

  #readRevokedLogins(): Promise<readonly string[]> {
    return readRevokedLogins(this.#nodes.leased.session, this.#job.manifest.environment);
  }

  #revokeLogins(): Promise<void> {
    return this.#nodes.retry('the revocation of logins', async () =>
      this.#logins?.revoke(this.#buildContext()),
    );
  }

  /** It comes first in its stage, because clients are served already. */
  async #releaseLocks(): Promise<void> {
    const lines = await this.#nodes.retry('the restored locks to be released', async () =>
      this.#support.releaseLocks?.(this.#buildContext()),
    );
    for (const line of lines ?? []) this.#nodes.leased.session.say(line);
  }

  /** It is part of the last stage, so that a restore which is killed before it has printed this prints it when it resumes. */
  async #sayDisabled(): Promise<void> {
    const context = this.#buildContext();
    if (context.isCopy !== true) return;
    const lines = await this.#nodes.retry('the list of what is disabled in the copy', async () =>
      this.#support.describeCopy?.(context),
    );
    for (const line of lines ?? []) this.#nodes.leased.session.say(line);
  }

  async #startMembers(beforeStart?: string, mode: 'form' | 'rejoin' = 'rejoin'): Promise<void> {
    for (const member of this.#nodes.members) {
      if (beforeStart !== undefined)
        await this.#nodes.retry(`${member.name} to prepare its start`, () =>
          runAsRoot(this.#nodes.scripts(member), beforeStart),
        );
      await this.#nodes.setStartAtBoot(member, 'enable');
      await this.#nodes.start(member, mode);
    }
    this.#isStarted = true;
  }

  /** Safety rule: a restored member never follows a member of the backup's source. */
  async #removeForeignMembers(): Promise<void> {
    const nodes = this.#nodes;
    const { memberStore } = this.#support;
    if (memberStore === undefined) return;
    for (const member of nodes.members) {
      await nodes.mount(member);
      await nodes.retry(`${member.name} to start its store of members`, () =>
        runAsRoot(nodes.scripts(member), memberStore.startScript),
      );
    }
    await nodes.retry('the store of members to answer', () =>
      memberStore.removeForeignMembers(this.#buildContext()),
    );
  }

  async #restoreSecrets(): Promise<void> {
    if (this.#support.restoreSecrets === undefined) return;
    await this.#nodes.retry("the backup's secrets", async () =>
      this.#support.restoreSecrets?.(this.#buildContext()),
    );
    this.#nodes.cluster.reach.forgetSecrets?.();
  }

  /** Copies the cluster's marker files to volumes that lack them, such as the replacement of a deleted one. */
  async #shareMarkers(): Promise<void> {
    const nodes = this.#nodes;
    const markers = (nodes.target.service.rebuild?.copy ?? []).filter((path) => !path.includes('/'));
    const runEverywhere = (script: string): Promise<readonly string[]> =>
      nodes.retry('the marker files', () =>
        Promise.all(nodes.members.map((member) => runAsRoot(nodes.scripts(member), script))),
      );
    if (markers.length > 0) for (const member of nodes.members) await nodes.mount(member);
    for (const path of markers.map((name) => `${dataPath}/${name}`)) {
      const found = await runEverywhere(`if [ -e ${path} ]; then printf yes; fi`);
      if (found.includes('yes')) await runEverywhere(`touch ${path}\nsync -f ${path}`);
    }
  }

  #buildContext(): RestoreContext {
    const {
      leased: { session },
      target,
      cluster,
    } = this.#nodes;
    const { snapshot, saved, manifest, isOwnBackup = false } = this.#job;
    return {
      ...accessContext(secretsOf(session), target.description, cluster.reach, session.now()),
      snapshot,
      saved,
      isOwnBackup,
      isCopy: manifest.environment !== session.config.environment,
    };
  }
}
