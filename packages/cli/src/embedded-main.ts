import { moultProgram } from './command-line/moult-program.js';

// The entry for `@moult/moult`. Unlike `main.ts`, it never delegates, because that package is already running.
process.exitCode = await moultProgram(process.argv.slice(2));
