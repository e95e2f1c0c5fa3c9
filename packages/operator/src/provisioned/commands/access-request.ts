import { CommandFailed, type AccessWanted } from '@moult/service';

/** A parsed `access` request. */
export type AccessRequest =
  | { readonly does: 'list' | 'enable' }
  | { readonly does: 'end'; readonly name: string }
  | {
      readonly does: 'issue';
      readonly wanted: AccessWanted;
      /** The folder to create for the credential files. If undefined, it is named after the application. */
      readonly folder: string | undefined;
    };

/** The raw options of `access`. */
export interface AccessOptions {
  readonly prefix?: string;
  readonly days?: string;
  readonly out?: string;
}

/** The default lifetime of application credentials. It is short, because not every service can revoke certificates. */
const defaultDays = 90;
const mostDays = 365;

/** Parses the arguments of `access`. Throws {@link CommandFailed} (1) if they are invalid. Pure. */
export function accessRequest(words: readonly string[], options: AccessOptions): AccessRequest {
  const [does = '', ...names] = words;
  switch (does) {
    case 'list':
    case 'enable':
      refuseMore(does, names);
      return { does };
    case 'end':
      return { does, name: nameIn(does, names) };
    case 'issue':
      return { does, wanted: { name: nameIn(does, names), ...wantedBy(options) }, folder: options.out };
    default:
      throw CommandFailed.of(
        'invalid-input',
        1,
        `access ${does}: must be issue NAME, list, end NAME or enable.`,
      );
  }
}

function refuseMore(does: string, more: readonly string[]): void {
  if (more.length > 0)
    throw CommandFailed.of('invalid-input', 1, `access ${does} does not take ${more.join(' ')}.`);
}

function wantedBy({ prefix, days }: AccessOptions): Omit<AccessWanted, 'name'> {
  if (prefix === '')
    throw CommandFailed.of(
      'invalid-input',
      1,
      '--prefix: must not be empty, because it would match every key.',
    );
  return { prefix: prefix ?? null, days: daysOf(days), ...(days === undefined ? {} : { daysSaid: true }) };
}

function nameIn(does: string, [name, ...more]: readonly string[]): string {
  if (name === undefined) {
    throw CommandFailed.of('invalid-input', 1, `access ${does}: specify the name of the application.`);
  }
  refuseMore(does, more);
  if (/^[a-z][a-z0-9-]{0,39}$/.test(name)) return name;
  throw CommandFailed.of(
    'invalid-input',
    1,
    `${name}: must be 1 to 40 lower-case letters, digits and dashes, starting with a letter.`,
  );
}

function daysOf(text: string | undefined): number {
  if (text === undefined) return defaultDays;
  const days = Number(text);
  if (Number.isInteger(days) && days >= 1 && days <= mostDays) return days;
  throw CommandFailed.of('invalid-input', 1, `--days: must be a whole number from 1 to ${String(mostDays)}.`);
}
