import type { ImageDefinitionInput } from '@moult/image-builder';
import { debianPostgres } from '@moult/postgres-images/shared-1';

const { sources, packages } = debianPostgres['15.18'];
const newer = debianPostgres['15.20'].sources.filter(({ name }) => name === 'postgres' || name === 'psql');

/** Debian without a database. It has the package files that its owner installs later, because instances in tests reach no mirror. */
export const image: ImageDefinitionInput = {
  name: 'own-patroni-packages',
  version: 'v1',
  base: { name: 'debian-12-amd64-*', owners: ['136693071363', 'amazon'] },
  parameters: { PACKAGES: packages.join(' ') },
  sources: [
    ...sources.filter(({ name }) => !name.startsWith('etcd')),
    ...newer.map((source) => ({ ...source, name: `newer-${source.name}` })),
  ],
  provision: [{ script: '../provision.sh', deadlineSeconds: 900 }],
  tests: [{ script: '../test.sh' }],
};
