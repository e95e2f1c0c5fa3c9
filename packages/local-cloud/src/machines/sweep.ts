import { rm, rmdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { everyBase, unfinishedTag } from './base-recipe.js';
import { listBlackholes, removeBlackhole } from './blackhole.js';
import { ignoreAbsence, type Engine } from './engine.js';
import { removeRules } from './firewall.js';
import { thawLoop } from './frozen-volumes.js';
import { runHostCommand } from './host-command.js';
import { listLoopDevices, type Loop, unbindLoop } from './loop.js';
import { createMinorStore } from './minors.js';
import { imageTag, label, ruleComment } from './names.js';

/** Identifies a cloud for cleanup, which finds its resources by label, comment, route metric and path. */
export interface SweptCloud {
  readonly cloudId: string;
  readonly stateDir: string;
  readonly registryDir: string;
}

/**
 * Removes all of a cloud's resources from the host, for both `down --all` and a normal shutdown. It follows dependency order: containers
 * hold loop devices and bridge ports, rules name bridges, and loop devices hold files. It is idempotent and safe after a kill at any point.
 */
export async function sweep(engine: Engine, cloud: SweptCloud): Promise<void> {
  const { cloudId, stateDir, registryDir } = cloud;
  const filters = { label: [`${label.cloud}=${cloudId}`] };
  await thawVolumes(stateDir);
  const containers = await engine.listContainers({ all: true, filters });
  const gone = containers.map(({ Id }) => engine.getContainer(Id).remove({ force: true, v: true }));
  await Promise.all(gone.map((one) => ignoreAbsence(one)));
  await removeRules(ruleComment(cloudId));
  for (const { Id } of await engine.listNetworks({ filters: JSON.stringify(filters) })) {
    await ignoreAbsence(engine.getNetwork(Id).remove() as Promise<unknown>);
  }
  for (const cidr of await listBlackholes(cloudId)) await removeBlackhole(cloudId, cidr);
  for (const { minor } of await listOwnLoops(stateDir)) await unbindLoop(minor);
  await createMinorStore(registryDir, cloudId).releaseAll();
  await removeImages(engine, cloudId);
  for (const base of everyBase) {
    await ignoreAbsence(engine.getImage(unfinishedTag(cloudId, base)).remove() as Promise<unknown>);
  }
  await removeState(stateDir);
}

async function listOwnLoops(stateDir: string): Promise<readonly Loop[]> {
  return (await listLoopDevices()).filter(({ file }) => file.startsWith(`${stateDir}/`));
}

/** A freeze outlives its cloud, and keeps containers from being removed. A guest may have frozen a volume too, so all are thawed. */
async function thawVolumes(stateDir: string): Promise<void> {
  // A device that cannot be mounted again, such as one that was detached by force, must not stop the cleanup.
  await Promise.allSettled((await listOwnLoops(stateDir)).map(({ minor }) => thawLoop(minor)));
}

/** Removes a cloud's image tags and its dangling images. Images in an image store have another tag and are kept. */
async function removeImages(engine: Engine, cloudId: string): Promise<void> {
  const own = imageTag(cloudId, '');
  const named = await engine.listImages({ filters: JSON.stringify({ reference: [`${own}*`] }) });
  for (const tag of named.flatMap(({ RepoTags }) => RepoTags ?? []).filter((name) => name.startsWith(own))) {
    await ignoreAbsence(engine.getImage(tag).remove({ force: true }));
  }
  const nameless = { label: [`${label.cloud}=${cloudId}`], dangling: ['true'] };
  for (const { Id } of await engine.listImages({ filters: JSON.stringify(nameless) })) {
    await ignoreAbsence(engine.getImage(Id).remove({ force: true }));
  }
}

/** Removes the state directory, and its parent if empty. A kill during a forced detach can leave a file immutable. */
async function removeState(stateDir: string): Promise<void> {
  await runHostCommand('chattr', ['-R', '-f', '-i', stateDir]).catch(() => undefined);
  await rm(stateDir, { recursive: true, force: true });
  await rmdir(dirname(stateDir)).catch(() => undefined);
}
