import { variable } from '@moult/aws/internal';
import { z } from 'zod';
import type { SourceVariant } from '../definition/source.js';
import { fetchUrl } from './fetch-url.js';
import type { FetchContext } from './obtain.js';
import { Unreachable } from './unreachable.js';

/** The snapshot archive answers an uncached query slowly. */
const limits = { answerMs: 60_000, silenceMs: 60_000, bytes: 512 * 1024 * 1024 };

const listing = z.object({ result: z.array(z.object({ architecture: z.string(), hash: z.hex() })) });

/** Downloads a package from Debian's snapshot archive, which keeps replaced versions. The caller verifies the checksum. */
export async function fetchSnapshot(
  { package: name, packageVersion, architecture }: Extract<SourceVariant, { kind: 'debian' }>,
  { environment, signal }: FetchContext,
): Promise<Buffer> {
  const archive =
    variable(environment, 'MOULT_DEBIAN_SNAPSHOT')?.replace(/\/+$/, '') ?? 'https://snapshot.debian.org';
  const url = `${archive}/mr/binary/${name}/${encodeURIComponent(packageVersion)}/binfiles`;
  const files = parseListing(url, await fetchUrl({ url }, signal, limits));
  const file = files.find((one) => one.architecture === architecture || one.architecture === 'all');
  if (file === undefined) throw new Unreachable(`${url} lists no file for ${architecture}`);
  return fetchUrl({ url: `${archive}/file/${file.hash}` }, signal, limits);
}

function parseListing(url: string, content: Buffer): z.infer<typeof listing>['result'] {
  try {
    return listing.parse(JSON.parse(content.toString())).result;
  } catch (cause) {
    throw new Unreachable(`${url} is not a list of package files`, { cause });
  }
}
