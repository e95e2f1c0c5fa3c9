import type { Suite } from './base-recipe.js';

/** A regular expression for apt's errors if a mirror has dropped a suite: a missing package, or a missing or expired Release file. */
export const droppedSuiteError = '^E: .*( 404 | a Release file| is expired)';

/**
 * Returns the apt sources of a suite in Debian's archive of old releases; empty if Debian still supports the suite. Archived Release files
 * are never renewed, so their expiry date is ignored. Their signatures are still verified.
 */
export function listArchiveSources(
  suite: Suite,
  environment: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  if (suite !== 'bullseye') return [];
  const configured = environment['MOULT_DEBIAN_ARCHIVE']?.trim().replace(/\/+$/, '') ?? '';
  const archive = configured === '' ? 'http://archive.debian.org' : configured;
  if (!/^https?:\/\/[^\s\\]+$/.test(archive))
    throw new Error(`MOULT_DEBIAN_ARCHIVE: "${archive}" is not a URL like http://archive.example.`);
  // The keyring is named because mmdebstrap uses the host's apt, which on Ubuntu does not trust Debian's keys.
  const options = '[check-valid-until=no signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]';
  return [
    `deb ${options} ${archive}/debian ${suite} main`,
    `deb ${options} ${archive}/debian ${suite}-updates main`,
    `deb ${options} ${archive}/debian-security ${suite}-security main`,
  ];
}
