import type { ImageDefinitionInput } from '@moult/image-builder';
import { debianPostgres } from '@moult/postgres-images/shared-1';

/** Defines an image with PostgreSQL, Patroni and etcd as a user would build it. It shares only the downloads with Moult's recipe. */
export function ownPatroni(version: string, postgres: '15.18' | '15.20'): ImageDefinitionInput {
  const { sources, packages } = debianPostgres['15.18'];
  const chosen = debianPostgres[postgres].sources;
  return {
    name: 'own-patroni',
    version,
    base: { name: 'debian-12-amd64-*', owners: ['136693071363', 'amazon'] },
    parameters: { PACKAGES: packages.join(' ') },
    sources: sources.map((source) => chosen.find(({ name }) => name === source.name) ?? source),
    provision: [{ script: '../provision.sh', deadlineSeconds: 600 }],
    tests: [{ script: '../test.sh' }],
  };
}
