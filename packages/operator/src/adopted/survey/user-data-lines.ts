/** A line of a script, and what decides whether it is carried out. */
export interface GuardedLine {
  readonly text: string;
  /** The conditions of every `if` around it. */
  readonly conditions: readonly string[];
}

/**
 * The lines of scripts, also of those inside cloud-config: continued lines joined, comments left out, and for each the conditions under
 * which it is reached. A shell is not understood in full: what is asked here is only whether somebody looks before they format. Pure.
 */
export function guardedLines(text: string): readonly GuardedLine[] {
  const open: OpenIf[] = [];
  return text
    .replaceAll(/\\\n/g, ' ')
    .split('\n')
    .map((raw) => raw.replace(/(^|\s)#.*$/, '$1').trim())
    .filter((line) => line !== '')
    .map((line) => {
      const conditions = open.map(({ condition }) => condition);
      follow(open, line);
      return { text: line, conditions };
    });
}

/** An `if` whose `fi` has not come yet. */
interface OpenIf {
  condition: string;
  /** Whether its `then` has come. */
  state: 'body' | 'condition';
}

/** Goes on by a line: it may continue a condition, begin an `if`, or end one. */
function follow(open: OpenIf[], line: string): void {
  const last = open.at(-1);
  if (last?.state === 'condition') {
    last.condition += ` ${line}`;
    if (/(^|[;\s])then\b/.test(line)) last.state = 'body';
  }
  const [, condition] = /(?:^|[;\s-])if\s+(.*)$/.exec(line) ?? [];
  if (condition === undefined) {
    if (/^(?:- )?fi\b/.test(line)) open.pop();
    return;
  }
  // One that ends on its own line guards nothing after it.
  if (!/\bfi\b/.test(condition))
    open.push({ condition, state: /\bthen\b/.test(condition) ? 'body' : 'condition' });
}
