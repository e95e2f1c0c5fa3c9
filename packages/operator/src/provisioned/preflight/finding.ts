/** One thing that was looked at before anything is made. */
export interface Finding {
  /** What it is about: `key pair`. */
  readonly subject: string;
  /** `refused`: the command would fail on it. A question that could not be asked is a warning, never more. */
  readonly state: 'fine' | 'warning' | 'refused';
  readonly says: string;
  /** What to do, as a command or a sentence. */
  readonly next?: string;
}

const marks = { fine: '✓', warning: '!', refused: '✗' } as const;

/** A finding as one line for a person. Pure. */
export function findingLine({ subject, state, says, next }: Finding): string {
  return `${marks[state]} ${subject}: ${says}${next === undefined ? '' : `; ${next}`}`;
}
