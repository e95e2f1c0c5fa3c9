import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { pack } from 'tar-stream';
import { BuildRefused } from '../build-refused.js';
import { childEnvironment } from '../child-environment.js';
import { sha256 } from '../definition/contents.js';
import type { SourceVariant } from '../definition/source.js';
import type { FetchContext } from './obtain.js';
import { partName } from './part.js';
import { Unreachable } from './unreachable.js';

const run = promisify(execFile);

/** Time limit of all downloads (ms). */
const downloadMs = 600_000;

/**
 * Downloads jars with the user's Maven, verifies each, and packs them into a reproducible tar archive. Throws {@link Unreachable} if Maven
 * is missing or fails, and {@link BuildRefused} if a jar has another checksum.
 */
export async function fetchMaven(
  { artifacts, sha256: archiveSum }: Extract<SourceVariant, { kind: 'maven' }>,
  { cacheDir, signal }: FetchContext,
): Promise<Buffer> {
  const work = resolve(cacheDir, partName(`maven-${archiveSum.slice(0, 12)}-${randomUUID()}`));
  await mkdir(work, { recursive: true });
  try {
    await writeFile(join(work, 'pom.xml'), projectOf(Object.keys(artifacts)));
    const env = childEnvironment('mvn', process.env);
    const args = ['--batch-mode', '--quiet', 'dependency:copy'];
    await run('mvn', args, { cwd: work, env, timeout: downloadMs, signal }).catch((cause: unknown) => {
      signal?.throwIfAborted();
      throw new Unreachable(`cannot download from Maven Central: ${reason(cause)}`, { cause });
    });
    const archive = pack();
    for (const [id, pinned] of Object.entries(artifacts)) {
      const jar = await readFile(join(work, 'jars', fileOf(id)));
      if (sha256(jar) !== pinned)
        throw new BuildRefused(
          'source',
          `${id} has SHA-256 ${sha256(jar)}, the definition pins ${pinned}: not used.`,
        );
      archive.entry({ name: fileOf(id), mode: 0o644, mtime: new Date(0) }, jar);
    }
    archive.finalize();
    return await buffer(archive);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** The usual name of a jar: `ARTIFACT-VERSION[-CLASSIFIER].jar`. */
function fileOf(id: string): string {
  return `${id.split(':').slice(1).join('-')}.jar`;
}

/** Builds a POM for these artifacts. No escaping is needed, because the definition's schema allows no XML special characters in coordinates. */
function projectOf(ids: readonly string[]): string {
  const tags = ['groupId', 'artifactId', 'version', 'classifier'];
  const items = ids.map((id) => {
    const fields = id.split(':').map((value, at) => `<${tags[at] ?? ''}>${value}</${tags[at] ?? ''}>`);
    return `<artifactItem>${fields.join('')}<destFileName>${fileOf(id)}</destFileName></artifactItem>`;
  });
  return `<project><modelVersion>4.0.0</modelVersion>
<groupId>moult</groupId><artifactId>download</artifactId><version>1</version><packaging>pom</packaging>
<build><plugins><plugin><artifactId>maven-dependency-plugin</artifactId><version>3.6.1</version>
<configuration><outputDirectory>jars</outputDirectory><artifactItems>${items.join('\n')}</artifactItems></configuration>
</plugin></plugins></build></project>`;
}

function reason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ('code' in error && error.code === 'ENOENT') return 'mvn is not on the PATH; install Maven';
  const output = 'stdout' in error && typeof error.stdout === 'string' ? error.stdout : '';
  return `mvn failed (${/\[ERROR\] (.{1,300})/.exec(output)?.[1] ?? 'no output'})`;
}
