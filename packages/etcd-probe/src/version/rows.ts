import type { VersionFloor, VersionRow } from '@moult/member-probe/internal';

const changes = (minor: string): string =>
  `https://github.com/etcd-io/etcd/blob/main/CHANGELOG/CHANGELOG-${minor}.md`;
const issue = (number: number): string => `https://github.com/etcd-io/etcd/issues/${String(number)}`;

/** For each minor version, the latest known patch version, which a multi-step upgrade should stop at. */
export const stops: Readonly<Record<string, string>> = { '3.4': '3.4.45', '3.5': '3.5.36', '3.6': '3.6.18' };

const defragmenting = 'data may be damaged when a snapshot is applied while a member defragments';
const emptyPasswords =
  '3.4 members treat a password set during the upgrade as empty; disable authentication for the upgrade';

/** The versions that can damage data. Those that are only `warned` are refused in production. */
export const damagingRows: readonly VersionRow[] = [
  {
    from: 'any',
    to: ['3.4.0', '3.4.7'],
    ruling: 'refused',
    because: 'members with authentication may diverge (etcd issue 11651)',
    source: issue(11651),
  },
  {
    from: 'any',
    to: ['3.4.20', '3.4.21'],
    ruling: 'refused',
    because: 'a member added with authentication enabled may diverge',
    source: changes('3.4'),
  },
  {
    from: 'any',
    to: ['3.5.0', '3.5.2'],
    ruling: 'refused',
    because: 'members may diverge when one is killed under load (etcd issue 13766)',
    source: issue(13766),
  },
  {
    from: 'any',
    to: ['3.5.3', '3.5.3'],
    ruling: 'refused',
    because: 'its fix for diverging members has a bug, fixed in 3.5.4',
    source: changes('3.5'),
  },
  {
    from: 'any',
    to: ['3.5.4', '3.5.5'],
    ruling: 'refused',
    because: 'members may diverge when one is killed while it defragments',
    source: changes('3.5'),
  },
  {
    from: 'any',
    to: ['3.4.8', '3.4.37'],
    ruling: 'warned',
    because: `${defragmenting}; fixed in 3.4.38`,
    source: changes('3.4'),
  },
  {
    from: 'any',
    to: ['3.5.6', '3.5.16'],
    ruling: 'warned',
    because: `part of a write transaction may be applied, and ${defragmenting}; both fixed in 3.5.23`,
    source: changes('3.5'),
  },
  {
    from: 'any',
    to: ['3.5.17', '3.5.22'],
    ruling: 'warned',
    because: `${defragmenting}; fixed in 3.5.23`,
    source: changes('3.5'),
  },
  {
    from: 'any',
    to: ['3.6.0', '3.6.4'],
    ruling: 'refused',
    because: `${defragmenting}; fixed in 3.6.5`,
    source: changes('3.6'),
  },
];

/** Restrictions in addition to the rule that an etcd upgrade spans one minor version. `docs/versions.md` is generated from this table. */
export const versionRows: readonly VersionRow[] = [
  ...damagingRows,
  {
    from: ['3.4.0', '3.4.999'],
    to: ['3.5.0', '3.5.999'],
    ruling: 'refused',
    because: emptyPasswords,
    source: 'https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/',
    where: ['access control', 'on'],
  },
  {
    from: ['3.5.0', '3.5.31'],
    to: ['3.6.0', '3.6.999'],
    ruling: 'refused',
    because:
      'every member must be at 3.5.32 or later first: removed members may come back, and voters turn into learners',
    source: 'https://etcd.io/docs/latest/upgrades/upgrade_3_6/',
  },
  {
    from: ['3.6.0', '3.6.10'],
    to: ['3.7.0', '3.7.999'],
    ruling: 'refused',
    because:
      'every member must be at 3.6.11 or later first: earlier patch levels are not known to work beside 3.7',
    source: 'https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/',
  },
  {
    from: ['3.5.0', '3.5.999'],
    to: ['3.4.0', '3.4.999'],
    ruling: 'refused',
    because:
      '3.4 members cannot read the authentication data that 3.5 has written; use the volume snapshot taken before the upgrade',
    source: 'https://etcd.io/docs/v3.5/downgrades/downgrade_3_5/',
    where: ['access control', 'on'],
  },
];

/** Features that need a minimum version on every member. `docs/versions.md` lists them. */
export const versionFloors: Readonly<Record<'login', VersionFloor>> = {
  login: {
    since: '3.5.0',
    what: 'authentication; an older cluster with it enabled cannot be upgraded while it runs',
    source: 'https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/',
  },
};
