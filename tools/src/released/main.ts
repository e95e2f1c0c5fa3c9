/**
 * Works with a commit that counts as released. Existing fixtures are never overwritten.
 *
 * - `checkout COMMIT` prints the folder of its sources, for tests in other projects.
 * - `record-adopted COMMIT` records what it stored in the local cloud at AWS_ENDPOINT_URL, for the test of an adopted cluster.
 *
 * The two upgrade tests record the stored formats when they run with `MOULT_RECORD=COMMIT`.
 */
import { newClients } from '@moult/aws';
import { closeClients } from '@moult/aws/internal';
import { root } from './baseline.js';
import { checkOut } from './checkout.js';
import { recordCloud } from './record-cloud.js';

const [command, commit = ''] = process.argv.slice(2);
const isHash = /^[0-9a-f]{7,40}$/.test(commit);
const endpoint = process.env['AWS_ENDPOINT_URL'];

if (isHash && command === 'checkout') {
  process.stdout.write((await checkOut(root, commit)).folder);
} else if (isHash && command === 'record-adopted' && endpoint !== undefined) {
  const clients = newClients({ endpoint, region: 'us-east-1' });
  await recordCloud(clients, commit, 'adopted-');
  closeClients(clients);
} else {
  process.stderr.write('Usage: main.ts checkout|record-adopted SHORT_HASH\n');
  process.exitCode = 2;
}
