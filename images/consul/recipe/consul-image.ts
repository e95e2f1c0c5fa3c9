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
import { recipeFolder, type Source, type SourceVariant } from '@moult/image-builder/internal';
import { debianConsul } from './consul-sources.js';
import { hashicorpRelease } from './hashicorp-release.js';

/** The values that differ between versions of the Consul image. */
export interface ConsulImageOptions {
  readonly version: string;
  /** Name pattern of the Debian base, for example `debian-12-amd64-*`. */
  readonly base: string;
  /** Version of Consul, for example `2.1.0`, or `2.1.0+ent` for Consul Enterprise. A list names the sources to try instead. */
  readonly consul: string | readonly SourceVariant[];
}

/** Debian's AWS account (https://wiki.debian.org/Cloud/AmazonEC2Image), and the local cloud's. */
const debianOwners = ['136693071363', 'amazon'];

const library = ['consul-configure', 'consul-doors', 'consul-join', 'end-silence', 'peers', 'resolver'];

// `service.sh` sources `service-1.sh`. Merging them would make the plan of every pinned Consul image report other guest scripts.
const sourced = ['service.sh', 'service-1.sh', 'dnsmasq.conf', 'silence.nft'];

const units = [
  'consul.service',
  'consul-join.service',
  'consul-join.timer',
  'moult-dns.service',
  'moult-resolver.path',
  'moult-resolver.service',
  'moult-silence.service',
  'moult-silence-end.service',
];

/** Packages in addition to those of every node. dnsmasq-base installs the program without a systemd service. */
const packages = [...guestPackages, 'dnsmasq-base', 'unzip'];

/** The systemd units that the image enables. Consul is not among them, because it must wait for its data volume. */
const enabled = [
  ...guestUnits,
  'moult-dns.service',
  'moult-resolver.path',
  'moult-silence.service',
  'consul-join.timer',
];

/** The Consul image recipe. If HashiCorp's signed download is unreachable, the build falls back to Debian's package and reports it. */
export function consulImage({ version, base, consul }: ConsulImageOptions): ImageDefinitionInput {
  const from = (path: string): string => `../recipe/${path}`;
  return defineImage({
    name: 'consul',
    version,
    base: { name: base, owners: debianOwners },
    installsUpdates: true,
    parameters: { PACKAGES: packages.join(' '), UNITS: enabled.join(' '), MASKED: guestMasked.join(' ') },
    sources: [chooseSource(consul)],
    folders: { ...guestFolders, '../recipe': recipeFolder(import.meta.dirname) },
    files: [
      ...guestFiles({ base }),
      ...denyRoleFiles('consul'),
      runAsProgram,
      ...library.map((name) => ({
        from: from(`files/lib/${name}`),
        to: `/usr/lib/moult/${name}`,
        mode: 0o755,
      })),
      ...sourced.map((name) => ({ from: from(`files/lib/${name}`), to: `/usr/lib/moult/${name}` })),
      ...units.map((name) => ({ from: from(`files/units/${name}`), to: `/etc/systemd/system/${name}` })),
      { from: from('files/units/doors.conf'), to: '/etc/systemd/system/consul.service.d/doors.conf' },
    ],
    provision: [
      { script: from('provision/10-packages.sh'), deadlineSeconds: 600 },
      { script: from('provision/20-consul.sh'), deadlineSeconds: 120 },
      { script: from('provision/30-units.sh'), deadlineSeconds: 60 },
    ],
    tests: [
      { script: from('tests/binary.sh'), where: 'anywhere' },
      { script: from('tests/no-node.sh'), where: 'anywhere' },
      { script: from('tests/settings.sh') },
      { script: from('tests/volume-first.sh') },
      { script: from('tests/silence.sh') },
      { script: from('tests/boot.sh') },
    ],
    testUserData: [
      '#!/bin/sh',
      '# moult environment=image-test',
      '# moult cluster=consul',
      '# moult node=consul-0',
      '# moult consul-type=server',
      '',
    ].join('\n'),
    docker: { command: ['consul', 'agent', '-dev', '-client=0.0.0.0'] },
  });
}

function chooseSource(consul: ConsulImageOptions['consul']): Source {
  if (typeof consul !== 'string') return { name: 'consul', variants: consul };
  // Debian has only the Community Edition, which cannot read all of Enterprise's data.
  const variants = consul.includes('+ent') ? [] : [debianConsul];
  return { name: 'consul', release: hashicorpRelease('consul', consul), variants };
}
