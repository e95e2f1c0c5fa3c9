// Pushes the container image of a release, and prints its `name=` and `digest=` in the registry. Usage: main.ts infra-v1 ghcr.io/acme/
import { pushImage } from '../container/push-image.js';
import { releaseImages } from '../container/releases.js';

const [release = '', prefix = ''] = process.argv.slice(2);
const wanted = releaseImages[release];
if (wanted === undefined || !prefix.endsWith('/')) {
  process.stderr.write('Usage: main.ts infra-v1 ghcr.io/acme/\n');
  process.exitCode = 1;
} else {
  const { name, digest } = await pushImage(wanted.tag, prefix);
  process.stdout.write(`name=${name}\ndigest=${digest}\n`);
}
