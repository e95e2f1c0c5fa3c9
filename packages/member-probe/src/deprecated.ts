// Deprecated aliases, kept for compatibility.

export {
  /** @deprecated Use `ConnectionOptions`. */
  type ConnectionOptions as Way,
} from './transport/dial.js';
export {
  /** @deprecated Use `connectionOptions`. */
  connectionOptions as wayTo,
} from './transport/http-transport.js';
export {
  /** @deprecated Use `ProbeArguments`. */
  type ProbeArguments as Typed,
} from './cli/probe.js';
export {
  /** @deprecated Use `ProgramContext`. */
  type ProgramContext as Surroundings,
} from './cli/program-context.js';
