/** A script line and the conditions under which it runs. */
export interface GuardedLine {
  readonly text: string;
  /** The conditions of every `if` that encloses the line. */
  readonly conditions: readonly string[];
}

/**
 * Splits scripts, including those inside cloud-config, into lines with their enclosing conditions. Joins continued lines and drops comments. This is not
 * a full shell parser: it only has to detect a check before a destructive command. Pure.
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

/** An `if` that has not reached its `fi`. */
interface OpenIf {
  condition: string;
  /** `condition` until the `then` of this `if` has been read, and `body` afterwards. */
  state: 'body' | 'condition';
}

/** Processes one line, which may continue a condition, open an `if` or close one. */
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
  // A one-line `if` does not guard later lines.
  if (!/\bfi\b/.test(condition))
    open.push({ condition, state: /\bthen\b/.test(condition) ? 'body' : 'condition' });
}
