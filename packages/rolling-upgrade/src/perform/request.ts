import { IllegalFact } from '../journal/illegal-fact.js';
import type { Fact } from '../journal/fact.js';
import type { Deadlines } from '../model/settings.js';
import type { Ports } from './ports.js';
import { Recorder } from './recorder.js';

/** An operator's request to pause, resume or abort a run, with a mandatory reason. It can be made from any computer at any time. */
export interface Ask {
  readonly kind: 'pause' | 'resume' | 'abort';
  readonly because: string;
  readonly by: string;
}

/** A request for higher deadlines. Validate it first with `findInvalidDeadline` and `findCatchUpRisk`. */
export interface DeadlineRequest extends Omit<Ask, 'kind'> {
  readonly kind: 'raise-deadlines';
  readonly deadlinesMs: Deadlines;
}

/** A request for a higher `memberMs`. Validate it first with `findInvalidMemberMs`. */
export interface MemberTimeoutRequest extends Omit<Ask, 'kind'> {
  readonly kind: 'raise-member-timeout';
  readonly memberMs: number;
}

/** Whether a request was recorded, or why it was refused. */
export type RequestOutcome =
  | { readonly kind: 'recorded' }
  | { readonly kind: 'refused'; readonly because: string };

/** The retry limit for appends that collide with other writers. More collisions indicate another problem. */
const collisions = 20;

/** Records an operator's request in the journal. An active runner reads it before its next step. */
export async function ask(
  ports: Pick<Ports, 'journal' | 'clock'>,
  request: Ask | DeadlineRequest | MemberTimeoutRequest,
): Promise<RequestOutcome> {
  if (request.because.trim() === '') return { kind: 'refused', because: `${request.kind} needs a reason` };
  const recorder = new Recorder(ports, request.by);
  for (let count = 0; count < collisions; count += 1) {
    await recorder.catchUp();
    try {
      const { kind } = await recorder.record(factOf(request));
      if (kind === 'recorded') return { kind: 'recorded' };
    } catch (cause) {
      if (cause instanceof IllegalFact) return { kind: 'refused', because: cause.message };
      throw cause;
    }
  }
  return { kind: 'refused', because: 'other writers kept appending to the journal; try again' };
}

function factOf(request: Ask | DeadlineRequest | MemberTimeoutRequest): Fact {
  const { because } = request;
  switch (request.kind) {
    case 'raise-deadlines':
      return { kind: 'deadlines-raised', deadlinesMs: request.deadlinesMs, because };
    case 'raise-member-timeout':
      return { kind: 'deadlines-raised', deadlinesMs: {}, memberMs: request.memberMs, because };
    case 'pause':
      return { kind: 'paused', because };
    case 'resume':
      return { kind: 'resumed', because };
    case 'abort':
      return { kind: 'aborted', because };
  }
}
