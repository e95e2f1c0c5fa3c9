import { InvalidArgumentError, Option } from 'commander';

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, min: 60_000, h: 3_600_000 };

/** The option `--deadline` of `resume`. Its value has milliseconds by step, and `member` for the setting `memberMs`. */
export const deadlineOption: Option = new Option(
  '--deadline <step=time>',
  "raise a step's deadline (prove=45m) or memberMs (member=8s) for the rest of the run; repeatable",
).argParser((text, earlier: object | undefined) => {
  const [, step, amount, unit = ''] =
    /^([a-z-]+) *= *(\d+(?:\.\d+)?) *(s|m|min|h)$/.exec(text.trim().toLowerCase()) ?? [];
  if (step === undefined)
    throw new InvalidArgumentError('Give a step and one number with s, m or h, such as prove=45m.');
  return { ...earlier, [step]: Math.round(Number(amount) * (unitMs[unit] ?? 0)) };
});
