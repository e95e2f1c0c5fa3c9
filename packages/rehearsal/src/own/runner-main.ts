// Applies a rehearsal's definition in a separate process, which the scenario `crash-runner` kills. It reads its instructions from standard
// input.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { accessFrom } from '@moult/operator/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { onSignals, say } from '@moult/cli/internal/output';
import { decodeTarget, type RunnerOrder } from '../scenario/runner-order.js';
import { runOnDerived } from '../scenario/derived-cluster.js';
import { ownHints } from './own-sessions.js';

const order = (await json(process.stdin)) as RunnerOrder;
const { MOULT_HOME: home = '', MOULT_IDENTITY_FILE: identity = '' } = process.env;
const { config } = order.session;
process.chdir(order.folder);
const interrupts = onSignals(say);
process.exitCode = await runOnDerived(
  decodeTarget(order),
  {
    ...order.session,
    cloud: accessFrom(process.env, config.region),
    folder: join(home, config.environment, order.target.definition.name),
    login: async () => ({ kind: 'key', privateKey: await readFile(identity, 'utf8') }),
    hints: ownHints('repeat the rehearsal'),
    interrupts,
    say,
  },
  (cluster) => cluster.apply(),
).catch((error: unknown) => {
  say(errorMessage(error));
  return 1;
});
interrupts[Symbol.dispose]();
