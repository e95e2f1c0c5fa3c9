import { packageOf } from '@moult/cli/program';
import type { ReleaseToLoad } from '@moult/cli/internal/program';

/** The release's name, package and image, which the command needs before it loads the release. */
export const identity: Omit<ReleaseToLoad, 'load'> = {
  name: 'infra-etcd-v2',
  package: packageOf(import.meta.url),
  image: { name: 'etcd', version: 'v2' },
};
