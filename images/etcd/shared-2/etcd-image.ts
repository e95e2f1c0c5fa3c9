import { type ImageDefinitionInput, type PublishedRelease, recipeFolder } from '@moult/image-builder';
import { debianEtcd, etcdImage as firstEdition } from '../shared-1/index.js';

/** The values that differ between versions of the etcd image. */
export interface EtcdImageOptions {
  readonly version: string;
  /** Name pattern of the Debian base, for example `debian-12-amd64-*`. */
  readonly base: string;
  /** Version of etcd, for example `3.5.36`. */
  readonly etcd: string;
  /** The Debian packages to fall back to if GitHub is unreachable; the build reports the fallback. Default: none. */
  readonly standIn?: keyof typeof debianEtcd;
}

/** Edition 2 of the shared etcd image recipe, which downloads etcd from GitHub. */
export function etcdImage({ version, base, etcd, standIn }: EtcdImageOptions): ImageDefinitionInput {
  const release = etcdRelease(etcd);
  const debian = standIn === undefined ? undefined : debianEtcd[standIn];
  const first = firstEdition({ version, base, etcd: debianEtcd['3.5.16'] });
  return {
    ...first,
    folders: { ...first.folders, '../shared-2': recipeFolder(import.meta.dirname) },
    sources: [
      { name: 'etcd', release, variants: debian === undefined ? [] : [debian.server] },
      { name: 'etcdctl', release, variants: debian === undefined ? [] : [debian.client] },
    ],
    provision: (first.provision ?? []).map((step) =>
      step.script.endsWith('20-etcd.sh') ? { ...step, script: '../shared-2/provision/20-etcd.sh' } : step,
    ),
  };
}

/** The etcd download for x86-64 on GitHub. Its checksum list is unsigned, so the first build trusts it and locks the checksum. */
function etcdRelease(tag: string): PublishedRelease {
  const version = tag.replace(/^v/, '');
  const at = `https://github.com/etcd-io/etcd/releases/download/v${version}`;
  return { version, url: `${at}/etcd-v${version}-linux-amd64.tar.gz`, checksums: `${at}/SHA256SUMS` };
}
