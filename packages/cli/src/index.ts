export { consulLoopback as consulService } from '@moult/consul-probe/internal';
export type { ClusterRelease } from '@moult/operator/internal';
export {
  type CommandEvent,
  commandEventSchema,
  type CommandResult,
  commandResultSchema,
} from './command-line/command-events.js';
export { moultProgram } from './command-line/moult-program.js';
export { releaseProgram } from './command-line/release-program.js';
export { packageOf } from './package-of.js';
