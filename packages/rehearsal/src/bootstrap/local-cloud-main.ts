// `moult local-cloud up` runs this before it starts the cloud. An exit code means that the command ends here.
import { parseArgs } from 'node:util';
import { prepareHostOrExplain } from './prepare-host.js';

const [, script = '', ...args] = process.argv;
const { values } = parseArgs({ args, options: { 'image-store': { type: 'string' } }, strict: false });
const imageStore = values['image-store'];
process.exitCode = await prepareHostOrExplain({
  purpose: 'local-cloud',
  command: `${process.env['MOULT_COMMAND'] ?? 'npx moult'} local-cloud`,
  args,
  program: [script, 'local-cloud'],
  outputs: typeof imageStore === 'string' ? [imageStore] : [],
  verbose: false,
});
