import { packageOf } from '@moult/cli/program';
import type { ReleaseToLoad } from '@moult/cli/internal/program';

/** The release's name, package and image, which the command needs before it loads the release. */
export const identity: Omit<ReleaseToLoad, 'load'> = {
  name: 'infra-postgres-v1',
  package: packageOf(import.meta.url),
  image: { name: 'postgres', version: 'v1' },
};
