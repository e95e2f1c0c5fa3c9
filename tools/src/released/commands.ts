import { join } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';

/** The number of values that a flag or argument takes. */
const takes = z.enum(['nothing', 'one', 'at most one', 'several']);

const optionSchema = z.strictObject({
  takes,
  /** Present if the command requires the option. */
  mandatory: z.literal(true).optional(),
  default: z.json().optional(),
  choices: z.array(z.string()).optional(),
  /** Environment variables that can replace the option. */
  variables: z.array(z.string()).optional(),
});

/** An option, identified by its long flag, or an argument, identified by its position (`argument 1`). */
export type CommandOption = z.infer<typeof optionSchema>;

/** The options of every command, by its full name, such as `infra-v2 upgrade`. */
export type Commands = Readonly<Record<string, Readonly<Record<string, CommandOption>>>>;

/** Parses the output of `read-commands.ts`, and the `commands.json` of a released commit. */
export const commandsSchema: z.ZodType<Commands> = z.record(z.string(), z.record(z.string(), optionSchema));

/** Reads the commands of the checkout in `folder`. The reader patches Commander, so it runs in a child process. */
export async function readCommands(folder: string): Promise<Commands> {
  const reader = join(import.meta.dirname, 'read-commands.ts');
  const args = ['--conditions=@moult/source', '--import', 'tsx', reader, folder];
  const { stdout } = await execa(process.execPath, args);
  return commandsSchema.parse(JSON.parse(stdout));
}

/** The changes that would break a script written for the released commands, one sentence each. Pure. */
export function brokenCommands(released: Commands, today: Commands): readonly string[] {
  return Object.entries(released).flatMap(([command, options]) => {
    const now = today[command];
    if (now === undefined) return [`${command} is gone`];
    const demanded = Object.entries(now)
      .filter(([name, { mandatory }]) => mandatory === true && options[name]?.mandatory !== true)
      .map(([name]) => `${command} ${name} must be given now`);
    const changed = Object.entries(options).flatMap(([name, option]) =>
      brokenOption(option, now[name]).map((what) => `${command} ${name} ${what}`),
    );
    return [...demanded, ...changed];
  });
}

function brokenOption(released: CommandOption, today: CommandOption | undefined): readonly string[] {
  if (today === undefined) return ['is gone'];
  const gone = (what: string, before: readonly string[] = [], now: readonly string[] = []): string[] =>
    before.filter((one) => !now.includes(one)).map((one) => `no longer ${what} ${one}`);
  const [before, now] = [released.default ?? null, today.default ?? null].map((one) => JSON.stringify(one));
  return [
    ...(released.takes === today.takes ? [] : [`takes ${today.takes}, not ${released.takes}`]),
    ...(released.default === undefined || before === now
      ? []
      : [`is ${String(now)} by default, not ${String(before)}`]),
    // Report removed values only if the option still has a list of choices. Without one, it accepts every value.
    ...(today.choices === undefined ? [] : gone('takes', released.choices, today.choices)),
    ...gone('reads', released.variables, today.variables),
  ];
}
