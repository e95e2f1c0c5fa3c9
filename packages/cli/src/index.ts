export { consulLoopback as consulService } from '@moult/consul-probe/service';
export type { ClusterRelease } from '@moult/operator';
export {
  type CommandEvent,
  commandEventSchema,
  type CommandResult,
  commandResultSchema,
} from './command-line/command-events.js';
export { moultProgram } from './command-line/moult-program.js';
export { releaseProgram } from './command-line/release-program.js';
export { packageOf } from './package-of.js';
export { builtInServices } from './built-in.js';
export { listServices, readOwnDescription } from './command-line/services.js';
export { rehearseAdoptedCluster } from './command-line/run-defined-command.js';
