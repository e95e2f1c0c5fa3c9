import { parseArgs } from 'node:util';
import { z } from 'zod';
import { partsOf, type Request } from './plan.js';

/** The text of `--help`. */
export const usage = `Usage: npm test | npm run test:unit | test:machines | test:soak | test:release [-- OPTIONS] [PATH...]

A plain npm test needs only Node.js, and caches its unit tests. PATH, --base, --part and --whole imply --full.

  --full        npm test runs every static check, unit test and seed without a cache,
                the integration tests without machines, and one rehearsal
  PATH          only test files whose path from the repository root starts with PATH
  --base REF    only projects affected since REF; npm test also runs their machine tests
  --part NAME   only this part of the command's tests (repeatable); npm test adds this part of the machine tests
  --whole       npm test also runs all machine tests
  --list        print the jobs and run nothing
`;

/** The parsed arguments of the test runner. */
export interface CommandLine {
  readonly action: 'help' | 'list' | 'run';
  readonly request: Request;
  /** The git revision of `--base`. */
  readonly base: string | undefined;
}

/** Parses the name of a test command and its options. Throws if an option or a part is unknown. */
export function parseCommandLine(args: readonly string[]): CommandLine {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      full: { type: 'boolean', default: false },
      base: { type: 'string' },
      part: { type: 'string', multiple: true, default: [] },
      whole: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  const [first, ...paths] = positionals;
  const isPlain = args.filter((arg) => arg !== '--list').join(' ') === 'check';
  const command = isPlain ? 'quick' : z.enum(['unit', 'check', 'machines', 'soak', 'release']).parse(first);
  const known = Object.keys(partsOf(command));
  const unknown = values.part.find((part) => !known.includes(part));
  if (unknown !== undefined)
    throw new Error(`--part ${unknown}: the parts are ${known.join(', ') || 'none'}.`);
  const addsAllParts = values.whole || (values.base !== undefined && values.part.length === 0);
  const parts = command === 'check' && addsAllParts ? known : values.part;
  const action = values.list ? 'list' : 'run';
  return { action: values.help ? 'help' : action, request: { command, parts, paths }, base: values.base };
}
