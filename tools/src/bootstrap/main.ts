import { bootstrap } from './bootstrap.js';

process.exitCode = await bootstrap({
  // The installed `moult rehearse` runs this module with its own arguments.
  quiet:
    process.argv.includes('--quiet') ||
    (process.env['MOULT_COMMAND'] !== undefined && !process.argv.includes('--verbose')),
});
