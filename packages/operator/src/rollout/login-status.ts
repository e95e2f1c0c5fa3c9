import type { NextStep } from '@moult/service/internal';
import type { Outcome } from '../messages/outcome.js';
import { isOngoing, type Situation } from './situation.js';

/** A stored password or token that the members reject. */
export interface RejectedLogin {
  readonly user: string;
  /** The full name of its SSM parameter. */
  readonly parameter: string;
  readonly message: string;
  /** The command that resets it. */
  readonly next: NextStep;
}

/** The end of `status` during an unfinished run, which may need the login to resume. Otherwise the repair advice names the logins. Pure. */
export function adviseLoginsDuringRun(
  situation: Situation,
  printed: readonly Outcome[],
  rejected: readonly RejectedLogin[] = [],
): Outcome {
  const next = rejected[0]?.next;
  if (!isOngoing(situation) || printed.some((outcome) => outcome.next?.text === next?.text))
    return { lines: [] };
  return { lines: rejected.map(({ message }) => message), next };
}
