import { moultProgram } from './command-line/moult-program.js';

// The entry point that `@moult/moult` runs. Unlike `main.ts`, it never passes a command back to that package.
process.exitCode = await moultProgram(process.argv.slice(2));
