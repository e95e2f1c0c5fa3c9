// Builds the container image of a release. Usage: main.ts infra-v1
import { buildImage } from './build-image.js';
import { CannotBuild } from './cannot-build.js';
import { inspectImage } from './docker.js';
import { type ReleaseImage, releaseImages } from './releases.js';

const [name = ''] = process.argv.slice(2);
const wanted = releaseImages[name];
if (wanted === undefined) {
  const names = Object.keys(releaseImages).join(', ');
  process.stderr.write(`"${name}" has no container image; there are: ${names}\n`);
  process.exitCode = 1;
} else await make(wanted);

async function make(release: ReleaseImage): Promise<void> {
  try {
    const id = await buildImage(release, process.env);
    const bytes = Number(await inspectImage(release.tag, '{{.Size}}'));
    process.stderr.write(`${release.tag}: ${id}, ${(bytes / 1e6).toFixed(0)} MB\n`);
  } catch (error) {
    if (!(error instanceof CannotBuild)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 1;
  }
}
