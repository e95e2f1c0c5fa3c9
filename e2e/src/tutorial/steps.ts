/** A block of commands in a page, and the output that the page shows for it. */
export interface Step {
  readonly commands: string;
  /** Empty if the page shows no output. */
  readonly shown: string;
}

/** Reads the steps of a page. A block in the language `sh` has commands, and a block without a language the output of the last of them. */
export function parseSteps(page: string): readonly Step[] {
  const steps: Step[] = [];
  for (const [, language, text = ''] of page.matchAll(/^```(\w*)\n(.*?)^```$/gms)) {
    if (language === 'sh') steps.push({ commands: text, shown: '' });
    if (language !== '') continue;
    const last = steps.pop();
    if (last === undefined) throw new Error(`The page shows output before its first command: ${text}`);
    steps.push({ ...last, shown: last.shown + text });
  }
  return steps;
}

/** Text that is the same in every run: a version, the first number of "2 of 3", and a number on a line of its own. */
const fixedNumber = /(?<![\d.])\d+\.\d+\.\d+(?![\d.])|\b\d(?= of )|^\d+$/;
const idOrNumber = /[a-f\d]*\d(?:[a-f\d]|[.,]\d)*/;

/** Hides what differs from run to run: ids, numbers, and which member leads. */
function normalize(line: string): string {
  const numbers = new RegExp(`(${fixedNumber.source})|${idOrNumber.source}`, 'g');
  return line
    .replaceAll(numbers, (_match, fixed: string | undefined) => fixed ?? '#')
    .replaceAll(/# (?:min # s|min|ms|s)\b/g, '# s')
    .replaceAll(/\b(?:leader|follower|voter)\b/g, 'member')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** The lines of `shown` that the real output lacks. In them, an ellipsis stands for any text. */
export function findMissingLines(shown: string, output: string): readonly string[] {
  const lines = output.split('\n').map(normalize);
  return shown.split('\n').filter((line) => {
    const parts = normalize(line)
      .split('…')
      .map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
    const pattern = new RegExp(`^${parts.join('.*')}$`);
    return line !== '' && !lines.some((one) => pattern.test(one));
  });
}
