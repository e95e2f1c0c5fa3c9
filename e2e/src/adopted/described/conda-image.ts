import type { ImageDefinitionInput } from '@moult/image-builder';
import type { CondaBuild } from '@moult/image-builder/internal';

/**
 * Defines an image as a user would build it: one conda-forge package in `/opt/conda`, and the systemd units from the service's
 * `provision.sh`.
 */
export function condaImage(version: string, build: CondaBuild): ImageDefinitionInput {
  return {
    name: `own-${build.package}`,
    version,
    base: { name: 'debian-12-amd64-*', owners: ['136693071363', 'amazon'] },
    sources: [{ name: 'server', variants: [{ kind: 'conda', ...build }] }],
    provision: [{ script: '../../../described/install.sh' }, { script: '../provision.sh' }],
    tests: [{ script: '../../../described/test.sh' }],
  };
}
