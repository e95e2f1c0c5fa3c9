import {
  denyRoleFiles,
  guestFiles,
  guestFolders,
  guestMasked,
  guestPackages,
  guestUnits,
} from '@moult/guest-files/edition-1';
import { defineImage, type ImageDefinitionInput, recipeFolder } from '@moult/image-builder';
import type { EtcdSources } from './etcd-sources.js';

/** The values that differ between versions of the etcd image. */
export interface EtcdImageOptions {
  readonly version: string;
  /** Name pattern of the Debian base, for example `debian-12-amd64-*`. */
  readonly base: string;
  readonly etcd: EtcdSources;
}

/** The folder with the files of this edition, for recipes that run etcd beside another service. */
export const etcdFolder: string = recipeFolder(import.meta.dirname);

/** Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's. */
const debianOwners = ['136693071363', 'amazon'];

/** Edition 1 of the shared etcd image recipe. A test pins the digests of the images that use it, so make changes in a new edition. */
export function etcdImage({ version, base, etcd }: EtcdImageOptions): ImageDefinitionInput {
  const from = (path: string): string => `../shared-1/${path}`;
  return defineImage({
    name: 'etcd',
    version,
    base: { name: base, owners: debianOwners },
    installsUpdates: true,
    parameters: {
      PACKAGES: guestPackages.join(' '),
      UNITS: guestUnits.join(' '),
      MASKED: guestMasked.join(' '),
    },
    sources: [
      { name: 'etcd', variants: [etcd.server] },
      { name: 'etcdctl', variants: [etcd.client] },
    ],
    folders: { ...guestFolders, '../shared-1': etcdFolder },
    files: [
      ...guestFiles({ base }),
      ...denyRoleFiles('etcd'),
      { from: from('files/lib/service.sh'), to: '/usr/lib/moult/service.sh' },
      ...['etcd-configure', 'etcd-founded'].map((name) => ({
        from: from(`files/lib/${name}`),
        to: `/usr/lib/moult/${name}`,
        mode: 0o755,
      })),
      { from: from('files/units/etcd.service'), to: '/etc/systemd/system/etcd.service' },
    ],
    provision: [
      { script: from('provision/10-packages.sh'), deadlineSeconds: 600 },
      { script: from('provision/20-etcd.sh'), deadlineSeconds: 120 },
      { script: from('provision/30-units.sh'), deadlineSeconds: 60 },
    ],
    tests: [
      { script: from('tests/binary.sh'), where: 'anywhere' },
      { script: from('tests/no-node.sh'), where: 'anywhere' },
      { script: from('tests/settings.sh') },
      { script: from('tests/volume-first.sh') },
      { script: from('tests/boot.sh') },
    ],
    testUserData: [
      '#!/bin/sh',
      '# moult environment=image-test',
      '# moult cluster=etcd',
      '# moult node=etcd-0',
      '',
    ].join('\n'),
  });
}
