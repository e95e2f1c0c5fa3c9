import type { ImageCheck } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { z } from 'zod';
import { askFor, type Caller } from '../client/ask.js';
import { ConsulRefused } from '../client/refused.js';

const configuration = z.object({ Config: z.record(z.string(), z.unknown()).nullish() });

/** The settings of the Vault CA provider that name files. Consul accepts them in any case, with or without an underscore. */
const fileSetting = /^(?:ca_?path|(?:ca|cert|key)_?file)$/i;

/** Tests that a node has the files with which the service mesh's CA reaches Vault. Their paths are in the data, and only the leader opens them. */
export async function checkProviderFiles(
  caller: Caller,
  { run }: Pick<ClusterConnection, 'run'>,
  node: string,
): Promise<ImageCheck> {
  const read = await askFor(
    caller,
    { method: 'GET', path: '/v1/connect/ca/configuration' },
    configuration,
  ).catch((error: unknown) => {
    if (!(error instanceof ConsulRefused)) throw error;
    // Consul has no status code for a disabled service mesh.
    if (error.says.includes('must be enabled')) return { Config: null };
    return error.heard === 'no-rights' ? null : Promise.reject(error);
  });
  if (read === null || run === undefined)
    return {
      requirements: [],
      unproved: ["the CA provider's files, whose check needs operator:write and SSH"],
    };
  const paths = Object.entries(read.Config ?? {}).flatMap(([key, path]) =>
    fileSetting.test(key) && typeof path === 'string' && path !== '' ? path : [],
  );
  const tests = paths.map(async (path) => {
    const { code, stderr } = await run(node, {
      text: 'test -e "$1" || exit 3',
      arguments: [path],
      deadlineMs: caller.deadlineMs,
    });
    if (code !== 0 && code !== 3) throw new Error(stderr);
    return { name: `file ${path} of the CA provider`, ...(code === 3 && { problem: 'it does not exist' }) };
  });
  return { requirements: await Promise.all(tests) };
}
