// Usage: vpn-main.ts CIDR
// Takes the steps of a new VPC that precede its bridge, in the caller's network namespace, and prints the outcome.
import { errorMessage } from '../../error-message.js';
import { addBlackhole } from '../blackhole.js';
import { parseBlock } from '../cidr.js';
import { conflictWith, readUsedBlocks } from '../conflicts.js';
import { routeMetric } from '../names.js';

const [cidr = ''] = process.argv.slice(2);
const block = parseBlock(cidr);
if (block === undefined) throw new Error(`${cidr} is not a CIDR block.`);
const conflict = conflictWith(block, await readUsedBlocks(routeMetric('vpn')));
const outcome = conflict ?? (await addBlackhole('vpn', cidr).then(() => 'accepted', errorMessage));
process.stdout.write(`${outcome}\n`);
