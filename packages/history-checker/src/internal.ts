export { isAcknowledgedWrite, type Operation } from './history/operation.js';
export { printHistory } from './history/write.js';
export { defaultLimits, type Limits } from './linearizability/limits.js';
export { parseFinalReads, type FinalReads, type Held } from './durability/final-reads.js';
export type { Availability } from './availability/availability.js';
export { longestGaps, silences, type Silence } from './availability/gaps.js';
export type { Interval, Schedule } from './availability/schedule.js';
export { violationSentence } from './render/explanation-sentence.js';
export { findingSentence } from './render/finding-sentence.js';
