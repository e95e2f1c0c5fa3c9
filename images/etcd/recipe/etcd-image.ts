import {
  denyRoleFiles,
  guestFiles,
  guestFolders,
  guestMasked,
  guestPackages,
  guestUnits,
} from '@moult/guest-files/edition-1';
import { defineImage, type ImageDefinitionInput } from '@moult/image-builder';
import { recipeFolder, type Source } from '@moult/image-builder/internal';
import { debianEtcd, type EtcdSources } from './etcd-sources.js';

/** The values that differ between versions of the etcd image. */
export interface EtcdImageOptions {
  readonly version: string;
  /** Name pattern of the Debian base, for example `debian-12-amd64-*`. */
  readonly base: string;
  /** Version of etcd to download from GitHub, for example `3.5.36`. An object names other sources instead. */
  readonly etcd: string | EtcdSources;
  /** The Debian packages to fall back to if GitHub is unreachable; the build reports the fallback. Default: none. */
  readonly standIn?: keyof typeof debianEtcd;
}

/** The folder with the files of this recipe, for recipes that run etcd beside another service. */
export const etcdFolder: string = recipeFolder(import.meta.dirname);

/** Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's. */
const debianOwners = ['136693071363', 'amazon'];

/** The etcd image recipe. */
export function etcdImage({ version, base, etcd, standIn }: EtcdImageOptions): ImageDefinitionInput {
  const from = (path: string): string => `../recipe/${path}`;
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
    sources: chooseSources(etcd, standIn === undefined ? undefined : debianEtcd[standIn]),
    folders: { ...guestFolders, '../recipe': etcdFolder },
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

function chooseSources(etcd: EtcdImageOptions['etcd'], fallback: EtcdSources | undefined): readonly Source[] {
  const [release, packages] = typeof etcd === 'string' ? [locateRelease(etcd), fallback] : [undefined, etcd];
  return [
    { name: 'etcd', release, variants: packages === undefined ? [] : [packages.server] },
    { name: 'etcdctl', release, variants: packages === undefined ? [] : [packages.client] },
  ];
}

/** The etcd download for x86-64 on GitHub. Its checksum list is unsigned, so the first build trusts it and locks the checksum. */
function locateRelease(tag: string): Source['release'] {
  const version = tag.replace(/^v/, '');
  const at = `https://github.com/etcd-io/etcd/releases/download/v${version}`;
  return { version, url: `${at}/etcd-v${version}-linux-amd64.tar.gz`, checksums: `${at}/SHA256SUMS` };
}
