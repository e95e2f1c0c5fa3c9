import { variable } from '@moult/aws/internal';
import type { SourceVariant } from '../definition/source.js';
import { findDebianMirror } from './debian-mirror.js';
import { fetchUrl } from './fetch-url.js';
import type { FetchContext } from './obtain.js';
import { Unreachable } from './unreachable.js';

/** Downloads a package from the pool of `MOULT_DEBIAN_MIRROR`, which needs neither apt nor an index. The caller verifies the checksum. */
export async function fetchFromPool(
  variant: Extract<SourceVariant, { kind: 'debian' }>,
  { environment, signal }: FetchContext,
): Promise<Buffer> {
  if (variable(environment, 'MOULT_DEBIAN_MIRROR') === undefined)
    throw new Unreachable('MOULT_DEBIAN_MIRROR is not set');
  const mirror = (await findDebianMirror(environment, variant.suite)).replace(/\/+$/, '');
  // `fetch` rejects a URL with a password, and would quote it in the error.
  if (!/^https?:\/\/[^@]+$/.test(mirror))
    throw new Unreachable('only apt can use the credentials or the protocol of MOULT_DEBIAN_MIRROR');
  try {
    return await fetchUrl({ url: `${mirror}/${toPoolPath(variant)}` }, signal);
  } catch (error) {
    if (!(error instanceof Unreachable && error.isMissing)) throw error;
    // A variant names the image's architecture, also if its package suits all of them.
    return fetchUrl({ url: `${mirror}/${toPoolPath({ ...variant, architecture: 'all' })}` }, signal);
  }
}

function toPoolPath(variant: Extract<SourceVariant, { kind: 'debian' }>): string {
  const { suite, package: name, sourcePackage = name, packageVersion, architecture } = variant;
  const pool = suite.endsWith('-security') ? 'pool/updates/main' : 'pool/main';
  const initial = sourcePackage.slice(0, sourcePackage.startsWith('lib') ? 4 : 1);
  const withoutEpoch = packageVersion.replace(/^\d+:/, '');
  return `${pool}/${initial}/${sourcePackage}/${encodeURIComponent(`${name}_${withoutEpoch}_${architecture}.deb`)}`;
}
