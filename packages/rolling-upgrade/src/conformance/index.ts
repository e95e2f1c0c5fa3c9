import { acting } from './acting.js';
import { enduring } from './enduring.js';
import { replicating } from './replicating.js';
import { seeing } from './observing.js';
import type { Row } from './subject.js';

export { type RootsSubject, rootsConformance } from './roots.js';
export type { Row, Subject } from './subject.js';

/** The conformance checks for a service driver. Declare one test per check, in any test runner. */
export const driverConformance: readonly Row[] = [...seeing, ...acting, ...enduring, ...replicating];
