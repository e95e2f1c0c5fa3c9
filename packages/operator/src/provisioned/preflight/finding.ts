/** The result of one preflight check. */
export interface Finding {
  /** The subject of the check, such as `key pair`. */
  readonly subject: string;
  /** `refused`: the command would fail. A check that could not run is only a warning. */
  readonly state: 'fine' | 'warning' | 'refused';
  readonly says: string;
  /** The remedy, as a command or a sentence. */
  readonly next?: string;
  /** Set if the caller lacks the permission for the check itself, as with only the operator's policy. */
  readonly skipped?: true;
}

const marks = { fine: '✓', warning: '!', refused: '✗' } as const;

/** A finding as one line for a person. Pure. */
export function findingLine({ subject, state, says, next }: Finding): string {
  return `${marks[state]} ${subject}: ${next === undefined ? says : `${says.replace(/\.$/, '')}; ${next}`}`;
}
