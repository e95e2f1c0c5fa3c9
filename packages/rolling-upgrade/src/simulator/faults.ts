import type { Effect } from '../journal/effect.js';

/** The faults to inject into one runner. */
export interface Faults {
  /** The I/O call (counted from 1) at which the runner is killed, and whether before or after it. */
  readonly killAt?: { readonly touch: number; readonly when: 'before' | 'after' };
  /** The kinds of effect whose first call succeeds but loses its response; `all` means every kind. */
  readonly loseAnswers?: readonly Effect['kind'][] | 'all';
  /** Share of calls that are throttled, 0 to 1. */
  readonly throttle?: number;
  /** Share of calls that succeed but lose their response, 0 to 1. */
  readonly loseShare?: number;
  /** The effect before which the runner is suspended until all other runners are done, either before or after its lease check. */
  readonly freezeAt?: { readonly effect: number; readonly where: 'before-check' | 'before-call' };
  /** The I/O call at which the operator presses Ctrl-C, once (`safe-point`) or twice (`now`). */
  readonly interruptAt?: { readonly touch: number; readonly wish: 'safe-point' | 'now' };
}
