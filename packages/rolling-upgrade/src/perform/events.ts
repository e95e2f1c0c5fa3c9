import type { AbortWait } from '../decide/abort-wait.js';
import type { Wait } from '../decide/decision.js';
import type { Effect } from '../journal/effect.js';
import type { Entry } from '../journal/fact.js';
import type { Halt } from '../journal/halt.js';
import type { PausingCheck } from '../model/check.js';
import type { ObservedService } from '../model/observation.js';
import type { Subject } from '../model/step-name.js';
import type { Outcome } from './outcome.js';

/** A progress event of a run, which the caller may display or ignore. */
export type RunEvent =
  /** The latest observation of the members, including the leader, term and voters. */
  | {
      readonly kind: 'looked';
      readonly at: number;
      readonly service: ObservedService;
      /** Present while the run is being aborted. */
      readonly abort?: AbortWait;
      /** The settings (ms) in effect, once an operator has raised `memberMs`. */
      readonly raised?: { readonly memberMs: number; readonly freshMs: number };
    }
  | { readonly kind: 'recorded'; readonly entry: Entry }
  | { readonly kind: 'waiting'; readonly at: number; readonly waits: readonly Wait[] }
  | {
      readonly kind: 'answered';
      readonly at: number;
      readonly subject: Subject;
      readonly effect: Effect;
      readonly outcome: Outcome;
    }
  | { readonly kind: 'blind'; readonly at: number; readonly because: string };

/** How a run ended. Every outcome except `finished` needs further action. */
export type RunEnd =
  | { readonly kind: 'finished'; readonly outcome: 'done' | 'aborted'; readonly left: readonly string[] }
  | { readonly kind: 'halted'; readonly halt: Halt }
  | { readonly kind: 'paused'; readonly because: string; readonly check?: PausingCheck }
  /** The operator stopped the run, and running it again resumes it. `safe-point`: no node is down. `now`: it stopped immediately. */
  | { readonly kind: 'interrupted'; readonly at: 'safe-point' | 'now' }
  /** Another runner holds the lease. */
  | { readonly kind: 'busy'; readonly by: string; readonly until: number }
  /** Another runner took over, and this one has changed nothing since. */
  | { readonly kind: 'overtaken'; readonly by: string }
  /** The journal holds another plan's run. */
  | { readonly kind: 'other-plan'; readonly hash: string }
  /** The cluster could not be observed, or the journal could not be written, for longer than the limit. */
  | { readonly kind: 'blind'; readonly because: string };

/** The operator's stop request, checked before every call: `safe-point` after the first Ctrl-C, `now` after the second. */
export interface StopSignal {
  /** The current stop request. */
  wish(): 'none' | 'safe-point' | 'now';
}
