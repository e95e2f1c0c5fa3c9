/** The result of checking one requirement. If it is not fully met, `type` is the command that fixes it. */
export type Finding = FindingText & (Works | Lacks);

interface FindingText {
  readonly check: string;
  readonly says: string;
}

interface Works {
  readonly verdict: 'works';
  readonly type?: undefined;
}

interface Lacks {
  readonly verdict: 'partly' | 'missing';
  readonly type: string;
}

export function works(check: string, says: string): Finding {
  return { check, verdict: 'works', says };
}

/** Creates a finding for a limitation that still allows clouds to run. */
export function partly(check: string, says: string, type: string): Finding {
  return { check, verdict: 'partly', says, type };
}

/** Creates a finding for a missing requirement that prevents clouds from running. */
export function missing(check: string, says: string, type: string): Finding {
  return { check, verdict: 'missing', says, type };
}
