import { etcdFolder } from '@moult/etcd-images/internal';
import {
  denyRoleFiles,
  guestFiles,
  guestFolders,
  guestMasked,
  guestPackages,
  guestUnits,
  runAsProgram,
} from '@moult/guest-files/edition-1';
import { defineImage, type ImageDefinitionInput } from '@moult/image-builder';
import { recipeFolder } from '@moult/image-builder/internal';
import type { PostgresSources } from './postgres-sources.js';

/** The values that differ between versions of the PostgreSQL image. */
export interface PostgresImageOptions {
  readonly version: string;
  /** Name pattern of the Debian base, for example `debian-12-amd64-*`. */
  readonly base: string;
  readonly sources: PostgresSources;
}

/** Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's. */
const debianOwners = ['136693071363', 'amazon'];

const from = (path: string): string => `../recipe/${path}`;
const fromEtcd = (path: string): string => `../../etcd/recipe/${path}`;

/** The PostgreSQL image recipe: PostgreSQL managed by Patroni, and etcd, from the etcd images, for the leader lock. */
export function postgresImage({ version, base, sources }: PostgresImageOptions): ImageDefinitionInput {
  const hasTwo = sources.sources.some(({ name }) => name === 'postgres-before');
  // With these units, a standby follows a conversion.
  const linkUnits = hasTwo ? ['postgres-link.path', 'postgres-link.service'] : [];
  return defineImage({
    name: 'postgres',
    version,
    base: { name: base, owners: debianOwners },
    installsUpdates: true,
    parameters: {
      PACKAGES: [...guestPackages, ...sources.packages].join(' '),
      OLDER_PACKAGES: sources.olderPackages.join(' '),
      UNITS: [...guestUnits, 'postgres-indexes.service', ...linkUnits].join(' '),
      MASKED: guestMasked.join(' '),
    },
    sources: sources.sources,
    folders: {
      ...guestFolders,
      '../recipe': recipeFolder(import.meta.dirname),
      '../../etcd/recipe': etcdFolder,
    },
    files: [
      ...guestFiles({ base }),
      // The user postgres needs the role for the WAL archive.
      ...denyRoleFiles('etcd'),
      runAsProgram,
      { from: from('files/lib/service.sh'), to: '/usr/lib/moult/service.sh' },
      { from: from('files/lib/postgres-data.sh'), to: '/usr/lib/moult/postgres-data.sh' },
      ...['patroni-state.sh', 'check-data.sh', 'sort-order.sh', 'go-back.sh', 'successor.sh'].map((name) => ({
        from: from(`files/lib/${name}`),
        to: `/usr/lib/moult/${name}`,
      })),
      { from: from('files/programs/cluster_members.py'), to: '/usr/lib/moult/cluster_members.py' },
      { from: fromEtcd('files/lib/service.sh'), to: '/usr/lib/moult/etcd.sh' },
      ...[
        fromEtcd('files/lib/etcd-configure'),
        fromEtcd('files/lib/etcd-founded'),
        from('files/lib/etcd-of-postgres'),
        from('files/lib/postgres-configure'),
        from('files/lib/convert-data'),
        from('files/lib/link-data'),
        from('files/lib/postgres-extensions'),
        from('files/programs/rebuild-indexes'),
        from('files/programs/unpack-conda'),
      ].map((path) => ({
        from: path,
        to: `/usr/lib/moult/${path.slice(path.lastIndexOf('/') + 1)}`,
        mode: 0o755,
      })),
      { from: fromEtcd('files/units/etcd.service'), to: '/etc/systemd/system/etcd.service' },
      {
        from: from('files/units/etcd-of-postgres.conf'),
        to: '/etc/systemd/system/etcd.service.d/postgres.conf',
      },
      ...['postgres.service', 'postgres-indexes.service', ...linkUnits].map((unit) => ({
        from: from(`files/units/${unit}`),
        to: `/etc/systemd/system/${unit}`,
      })),
    ],
    provision: [
      { script: fromEtcd('provision/10-packages.sh'), deadlineSeconds: 600 },
      { script: from('provision/15-older-packages.sh'), deadlineSeconds: 300 },
      { script: fromEtcd('provision/20-etcd.sh'), deadlineSeconds: 120 },
      { script: from('provision/25-postgres.sh'), deadlineSeconds: 300 },
      { script: fromEtcd('provision/30-units.sh'), deadlineSeconds: 60 },
    ],
    tests: [
      { script: fromEtcd('tests/binary.sh'), where: 'anywhere' },
      { script: fromEtcd('tests/no-node.sh'), where: 'anywhere' },
      { script: from('tests/binary.sh'), where: 'anywhere' },
      { script: from('tests/no-node.sh'), where: 'anywhere' },
      ...(hasTwo ? [{ script: from('tests/conversion.sh') }] : []),
      { script: from('tests/settings.sh') },
      { script: from('tests/volume-first.sh') },
      { script: from('tests/indexes.sh') },
      { script: fromEtcd('tests/boot.sh') },
    ],
    testUserData: [
      '#!/bin/sh',
      '# moult environment=image-test',
      '# moult cluster=postgres',
      '# moult node=postgres-0',
      '',
    ].join('\n'),
  });
}
