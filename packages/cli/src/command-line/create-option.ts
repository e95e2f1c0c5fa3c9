import type { OptionDeclaration } from '@moult/operator/internal/catalogue';
import { InvalidArgumentError, Option } from 'commander';

/** Converts the text of an option. `earlier` is its value so far, if the option is repeated. */
type Parser = (text: string, earlier: never) => unknown;

/** The file of an option is read when its command runs. */
const parsers: Readonly<Record<Exclude<OptionDeclaration['value'], 'file' | undefined>, Parser>> = {
  count: parseCount,
  deadlines: addDeadline,
  names: addNames,
  number: (text) => Number(text),
};

/** Creates the Commander option of a declaration. */
export function createOption({ flags, says, value, conflicts = [], isRequired }: OptionDeclaration): Option {
  const option = new Option(flags, says).conflicts([...conflicts]).makeOptionMandatory(isRequired === true);
  return value === undefined || value === 'file'
    ? option
    : option.argParser((text, earlier) => parsers[value](text, earlier as never));
}

function parseCount(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Give a positive whole number.');
}

function addNames(text: string, earlier: readonly string[] = []): readonly string[] {
  return earlier.concat(text.split(',').map((name) => name.trim()));
}

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, min: 60_000, h: 3_600_000 };

/** The value has milliseconds by step. */
function addDeadline(text: string, earlier: object | undefined): object {
  const [, step, amount, unit = ''] =
    /^([a-z-]+) *= *(\d+(?:\.\d+)?) *(s|m|min|h)$/.exec(text.trim().toLowerCase()) ?? [];
  if (step === undefined)
    throw new InvalidArgumentError('Give a step and one number with s, m or h, such as prove=45m.');
  return { ...earlier, [step]: Math.round(Number(amount) * (unitMs[unit] ?? 0)) };
}
