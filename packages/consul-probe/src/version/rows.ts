import type { VersionFloor, VersionRow } from '@moult/member-probe/internal';

const instructions = 'https://developer.hashicorp.com/consul/docs/upgrade/instructions';
const specific = 'https://developer.hashicorp.com/consul/docs/upgrading/upgrade-specific';
const terminatingGateways = 'https://github.com/hashicorp/consul/pull/20420';

const versionSpecific = 'https://developer.hashicorp.com/consul/docs/upgrade/version-specific';

const newLicences = 'agents may fail to start, because licence storage changed in 1.10';
const dedicated = 'HashiCorp documents this step';
const nextLongTerm = 'from one long-term support version to the next';
const vaultNamespace =
  'with the Vault CA, the mesh gets no certificates if only `namespace` is set; set `intermediate_pki_namespace` and `root_pki_namespace` to the same value first';
const vaultRights = (cured: string): string =>
  `with the Vault CA, the mesh gets no certificates unless Consul may tune the intermediate PKI; fixed in ${cured}`;

/**
 * Exceptions to the rule that a Consul upgrade spans at most two minor versions, and known bad versions. `docs/versions.md` lists the
 * refused steps.
 */
export const versionRows: readonly VersionRow[] = [
  {
    from: ['0.8.5', '1.2.3'],
    to: ['1.2.4', '1.2.4'],
    ruling: 'allowed',
    because: dedicated,
    source: instructions,
  },
  {
    from: ['1.2.4', '1.6.9'],
    to: ['1.6.10', '1.6.10'],
    ruling: 'allowed',
    because: dedicated,
    source: instructions,
  },
  {
    from: ['1.6.9', '1.8.18'],
    to: ['1.8.19', '1.8.19'],
    ruling: 'allowed',
    because: dedicated,
    source: instructions,
  },
  {
    from: ['1.8.0', '1.9.17'],
    to: ['1.10.12', '1.10.12'],
    ruling: 'allowed',
    because: dedicated,
    source: instructions,
  },
  {
    from: ['1.21.0', '1.999.999'],
    to: ['2.0.0', '2.0.999'],
    ruling: 'allowed',
    because: dedicated,
    source: instructions,
  },
  {
    from: ['1.15.0', '1.15.999'],
    to: ['1.18.0', '1.18.999'],
    ruling: 'allowed',
    because: nextLongTerm,
    source: instructions,
    edition: '+ent',
  },
  {
    from: ['1.18.0', '1.18.999'],
    to: ['1.21.0', '1.21.999'],
    ruling: 'allowed',
    because: nextLongTerm,
    source: instructions,
    edition: '+ent',
  },
  {
    from: ['1.8.0', '1.8.12'],
    to: ['1.10.0', '1.10.999'],
    ruling: 'refused',
    because: newLicences,
    source: versionSpecific,
    edition: '+ent',
  },
  {
    from: ['1.9.0', '1.9.6'],
    to: ['1.10.0', '1.10.999'],
    ruling: 'refused',
    because: newLicences,
    source: versionSpecific,
    edition: '+ent',
  },
  {
    from: ['1.10.0', '1.10.4'],
    to: ['1.11.0', '1.999.999'],
    ruling: 'refused',
    because:
      'with newer servers, its agents deregister their own services and checks; upgrade every server and client agent to 1.10.7 or later first',
    source: versionSpecific,
    edition: '+ent',
  },
  {
    from: ['1.21.0', '1.21.6'],
    to: ['2.0.0', '2.999.999'],
    ruling: 'refused',
    because: 'it needs a licence from IBM, which agents accept since 1.21.7',
    source: versionSpecific,
    edition: '+ent',
  },
  {
    from: ['1.21.7', '1.999.999'],
    to: ['2.0.0', '2.999.999'],
    ruling: 'warned',
    because:
      'an agent with a licence from HashiCorp does not start; every server and client agent needs one from IBM before the upgrade',
    source: versionSpecific,
    edition: '+ent',
  },
  {
    from: 'any',
    to: ['1.11.9', '1.11.10'],
    ruling: 'warned',
    because: vaultRights('1.11.11'),
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.12.0', '1.12.0'],
    ruling: 'warned',
    because:
      'Nomad Enterprise cannot remove services from Consul namespaces other than the default one; fixed in 1.12.1',
    source: versionSpecific,
    edition: '+ent',
  },
  {
    from: 'any',
    to: ['1.12.5', '1.12.5'],
    ruling: 'warned',
    because: vaultRights('1.12.6'),
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.13.0', '1.13.0'],
    ruling: 'refused',
    because: 'a server with data of an earlier version that has mesh proxies does not start; fixed in 1.13.1',
    source: 'https://github.com/hashicorp/consul/issues/14107',
  },
  {
    from: 'any',
    to: ['1.13.1', '1.13.1'],
    ruling: 'warned',
    because:
      'agents with `auto_encrypt` or `auto_config` refuse Envoy proxies that use gRPC without TLS; fixed in 1.13.2',
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.13.2', '1.13.2'],
    ruling: 'warned',
    because: vaultRights('1.13.3'),
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.13.8', '1.13.8'],
    ruling: 'refused',
    because: 'it reports its version with a line break, so that no program recognises it',
    source: specific,
  },
  {
    from: 'any',
    to: ['1.14.0', '1.14.0'],
    ruling: 'warned',
    because:
      '`consul connect envoy` uses TLS for gRPC wherever it uses TLS for the HTTP API, and cannot reach agents whose gRPC has none',
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.14.10', '1.14.10'],
    ruling: 'warned',
    because: vaultNamespace,
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.15.0', '1.15.1'],
    ruling: 'refused',
    because: 'service mesh certificates are not always renewed; fixed in 1.15.2',
    source: specific,
  },
  {
    from: 'any',
    to: ['1.15.6', '1.15.6'],
    ruling: 'warned',
    because: vaultNamespace,
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.16.0', '1.16.1'],
    ruling: 'warned',
    because:
      'in a service mesh without client agents, Envoy may get wrong endpoints once a snapshot is restored; fixed in 1.16.2',
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.16.2', '1.16.2'],
    ruling: 'warned',
    because: vaultNamespace,
    source: versionSpecific,
  },
  {
    from: 'any',
    to: ['1.16.5', '1.16.5'],
    ruling: 'refused',
    because: 'terminating gateways break',
    source: terminatingGateways,
  },
  {
    from: 'any',
    to: ['1.17.2', '1.17.2'],
    ruling: 'refused',
    because: 'terminating gateways break',
    source: terminatingGateways,
  },
  {
    from: 'any',
    to: ['1.22.4', '1.22.999'],
    ruling: 'warned',
    because:
      'its HTTP server may cut snapshots and blocking queries after 30 s; set `read_timeout` and `write_timeout` in `http_config` to `15m`, the default of 2.0',
    source: 'https://github.com/hashicorp/consul/pull/23267',
  },
];

/** For each minor version, the latest known patch version, which a multi-step upgrade should stop at. */
export const stops: Readonly<Record<string, string>> = {
  '1.8': '1.8.19',
  '1.9': '1.9.17',
  '1.10': '1.10.12',
  '1.11': '1.11.11',
  '1.12': '1.12.9',
  '1.13': '1.13.9',
  '1.14': '1.14.11',
  '1.15': '1.15.10',
  '1.16': '1.16.6',
  '1.17': '1.17.3',
  '1.18': '1.18.2',
  '1.19': '1.19.2',
  '1.20': '1.20.6',
  '1.21': '1.21.5',
  '1.22': '1.22.7',
  '2.0': '2.0.4',
};

/**
 * The latest known patch versions of Consul Enterprise's long-term support (LTS) series. Each can be upgraded directly to the next. The
 * Community Edition has no LTS. https://developer.hashicorp.com/consul/docs/upgrade/lts
 */
export const longTermStops: Readonly<Record<string, string>> = {
  '1.15': '1.15.15',
  '1.18': '1.18.16',
  '1.21': '1.21.7',
};

/** Features that Moult uses only if every server has a minimum version. `docs/versions.md` lists them. */
export const versionFloors: Readonly<Record<'handsOver' | 'beginsTokens', VersionFloor>> = {
  handsOver: {
    since: '1.15.0',
    what: 'leadership transfer; stopping an older leader costs an election, so it is replaced last',
    source: 'https://github.com/hashicorp/consul/blob/v1.15.0/agent/http_register.go',
  },
  beginsTokens: {
    since: '1.15.0',
    what: 'enabling ACLs on a running cluster; older servers refuse all requests meanwhile',
    source: 'https://github.com/hashicorp/consul/pull/16200',
  },
};
