import { readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterRelease } from '@moult/cli';
import { type Provisioning, requireCapability, type ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { describedCluster, frozenSpecs } from './frozen-specs.js';

/** The properties of a release's instances that its Terraform does not show. */
interface FrozenMachines extends Pick<ClusterRelease, 'image' | 'userData'> {
  readonly service: Pick<ServiceDefinition, 'name'> & Pick<Provisioning, 'loginUser' | 'peerPorts'>;
  /** The instance tags for three nodes at `10.77.0.16`, `10.77.1.16` and `10.77.2.16`. */
  readonly instanceTags: Readonly<Record<string, string>>;
  /** The name of the release that this one upgrades from. */
  readonly previous: string | undefined;
}

/** Declares the tests that keep a release frozen. `folder` is its source folder, which has its golden files. */
export function testFrozenRelease(release: ClusterRelease, folder: string, machines: FrozenMachines): void {
  test.each(frozenSpecs(release))(
    `what ${release.name} makes of Terraform is frozen: %s`,
    async (name, spec) => {
      const made = await synthesiseRelease(release, spec);
      // Read the golden file directly instead of using a file snapshot, because Vitest would create a missing file instead of failing.
      expect(made).toEqual(JSON.parse(readFileSync(join(folder, `__golden__/${name}.tf.json`), 'utf8')));
    },
  );

  test('the image, user data and tags of its instances are frozen too', () => {
    const { image, userData, service, previous } = release;
    const provisioning = requireCapability(service, 'provisioning');
    const { loginUser, peerPorts } = provisioning;
    const instanceTags = provisioning.instanceTags(describedCluster(release));
    const now = { image, userData, service: { name: service.name, loginUser, peerPorts }, instanceTags };
    expect({ ...now, previous: previous?.name }).toEqual(machines);
  });

  test('it pins the exact versions of Moult’s packages, because a range would admit later ones', () => {
    const { dependencies } = manifestIn(folder) as { dependencies: Record<string, string> };
    const own = Object.entries(dependencies).filter(([name]) => name.startsWith('@moult/'));
    expect(own.length).toBeGreaterThan(1);
    for (const [, version] of own) expect(version).toMatch(/^\d+\.\d+\.\d+$/);
  });

  test('its package.json declares its name, version and image', () => {
    expect(manifestIn(folder)).toMatchObject({ ...release.package, moult: { image: release.image } });
  });
}

async function synthesiseRelease(
  release: ClusterRelease,
  spec: Parameters<ClusterRelease['synthesise']>[0],
): Promise<unknown> {
  const folder = await mkdtemp(join(tmpdir(), `${release.name}-`));
  try {
    return JSON.parse(await readFile(join(await release.synthesise(spec, folder), 'cdk.tf.json'), 'utf8'));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function manifestIn(folder: string): unknown {
  return JSON.parse(readFileSync(join(folder, '../package.json'), 'utf8'));
}
