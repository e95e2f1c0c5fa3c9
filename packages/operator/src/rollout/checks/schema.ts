import { z } from 'zod';
import { keys } from '../../definition/strict-keys.js';
import type { CheckOptions } from '../../account/settings/define-cluster.js';

/** The days of a maintenance window, in the order of `Date.getUTCDay`. */
export const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;

const events = ['run-start', 'before-node', 'after-node', 'run-halt', 'run-end'] as const;
const lowerCase = z.string('must be a string').trim().toLowerCase();
const amount = (min: number, max: number): z.ZodNumber => {
  const message = `must be a number from ${String(min)} to ${String(max)}`;
  return z.number(message).min(min, message).max(max, message);
};
const list = <Item>(item: z.ZodType<Item>, max: number): z.ZodType<readonly Item[]> =>
  z
    .array(item, 'must be a list')
    .min(1, 'must not be empty')
    .max(max, `must have at most ${String(max)} entries`);

const hook = keys({
  name: z
    .string('must be a string')
    .regex(/^[\w.-]{1,40}$/, 'must have 1 to 40 letters, digits, dots, dashes and underscores'),
  on: list(lowerCase.pipe(z.enum(events, `must be one of ${events.join(', ')}`)), events.length),
  command: z
    .array(z.string('must be a string'), "must be a list of arguments, like ['./hooks/notify.sh', 'prod']")
    .refine(([program = '']) => program.trim() !== '', 'must start with a program'),
  timeoutSeconds: amount(1, 3_600).exactOptional(),
  waitMinutes: amount(0, 1_440).exactOptional(),
});

const time = z
  .string('must be a time like 22:30')
  .trim()
  .regex(/^(([01]?\d|2[0-3]):[0-5]\d|24:00)$/, 'must be a time like 22:30');

const day = lowerCase
  .transform((name) => (/^(sun|mon|tues|wednes|thurs|fri|satur)day$/.test(name) ? name.slice(0, 3) : name))
  .pipe(z.enum(weekdays, `must be one of ${weekdays.join(', ')}`));

/** Whether a name is an IANA time zone or an offset such as +01:00. Abbreviations are refused as ambiguous: ICU reads BST as Bangladesh. */
function isTimeZone(name: string): boolean {
  if (/^[a-z]+$/i.test(name) && !/^(utc|gmt)$/i.test(name)) return false;
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}

/** Validates the key `checks` of a cluster. */
export const checksSchema: z.ZodType<CheckOptions> = keys({
  hooks: z
    .array(hook, 'must be a list')
    .max(20, 'must have at most 20 entries')
    .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'must have different names')
    .exactOptional(),
  approval: lowerCase
    .pipe(z.enum(['canary', 'every-node', 'none'], 'must be canary, every-node or none'))
    .exactOptional(),
  alarms: keys({
    // DescribeAlarms accepts 100 names of 255 characters.
    names: list(
      z
        .string('must be a string')
        .min(1, 'must not be empty')
        .max(255, 'must have at most 255 characters')
        .refine((name) => !name.startsWith('arn:'), "must be the alarm's name, not its ARN"),
      100,
    ),
    watchSeconds: amount(0, 86_400).exactOptional(),
    rollback: z.boolean('must be true or false').exactOptional(),
  }).exactOptional(),
  maintenance: keys({
    timeZone: z
      .string('must be a time zone like Europe/Berlin')
      .trim()
      .refine(isTimeZone, 'must be a time zone like Europe/Berlin, or UTC'),
    windows: list(
      keys({ days: list(day, 7).exactOptional(), start: time, end: time }).refine(
        ({ start, end }) => start.padStart(5, '0') !== end.padStart(5, '0') && start !== '24:00',
        'must have different times for start and end; a whole day is 00:00 to 24:00',
      ),
      50,
    ),
    nodeMinutes: amount(1, 1_440).exactOptional(),
    conversionMinutes: amount(1, 1_440).exactOptional(),
  }).exactOptional(),
});
