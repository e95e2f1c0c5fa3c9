import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type AccessWanted } from '@moult/service';
import { readTextFile } from '../../program/read-text-file.js';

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
  /** The content of the file that `--policy` names. */
  readonly policy?: string | undefined;
  readonly days?: string;
  readonly out?: string;
}

/** The default lifetime of application credentials. It is short, because not every service can revoke certificates. */
const defaultDays = 90;
const mostDays = 365;

/** Reads the file of `--policy`, if there is one. Throws {@link CommandFailed} (1) if it is unreadable. */
export async function readPolicyFile(path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined;
  return readTextFile(path, 1).catch((error: unknown) => {
    throw CommandFailed.of('invalid-input', 1, `--policy: ${errorMessage(error)}`);
  });
}

/** Parses the arguments of `access`. Throws {@link CommandFailed} (1) if they are invalid. Pure. */
export function accessRequest(words: readonly string[], options: AccessOptions): AccessRequest {
  const [does = '', ...names] = words;
  switch (does) {
    case 'list':
    case 'enable':
      refuseMore(does, names);
      return { does };
    case 'end':
      return createEndRequest(nameIn(does, names));
    case 'issue':
      return createIssueRequest(nameIn(does, names), {
        prefix: options.prefix,
        policy: options.policy,
        days: options.days === undefined ? undefined : Number(options.days),
        folder: options.out,
      });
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

/** The options of a request for credentials. */
interface IssueOptions {
  readonly prefix?: string | undefined;
  readonly policy?: string | undefined;
  readonly days?: number | undefined;
  readonly folder?: string | undefined;
}

/** Validates a request for an application's credentials. Throws {@link CommandFailed} (1) if it is invalid. Pure. */
export function createIssueRequest(
  name: string,
  { prefix, policy, days, folder }: IssueOptions,
): AccessRequest {
  const wanted = {
    name: requireName(name),
    prefix: prefix ?? null,
    days: daysOf(days),
    ...(policy !== undefined && { policy }),
  };
  if (policy !== undefined && prefix !== undefined)
    throw CommandFailed.of(
      'invalid-input',
      1,
      '--policy replaces the rules for a prefix, so it cannot be combined with --prefix.',
    );
  if (policy?.trim() === '') throw CommandFailed.of('invalid-input', 1, '--policy: must not be empty.');
  if (prefix === '')
    throw CommandFailed.of(
      'invalid-input',
      1,
      '--prefix: must not be empty, because it would match every key.',
    );
  return { does: 'issue', wanted: days === undefined ? wanted : { ...wanted, daysSaid: true }, folder };
}

/** Validates a request to revoke an application's access. Throws {@link CommandFailed} (1) if it is invalid. Pure. */
export function createEndRequest(name: string): AccessRequest {
  return { does: 'end', name: requireName(name) };
}

function nameIn(does: string, [name, ...more]: readonly string[]): string {
  if (name === undefined) {
    throw CommandFailed.of('invalid-input', 1, `access ${does}: specify the name of the application.`);
  }
  refuseMore(does, more);
  return name;
}

function requireName(name: string): string {
  if (/^[a-z][a-z0-9-]{0,39}$/.test(name)) return name;
  throw CommandFailed.of(
    'invalid-input',
    1,
    `${name}: must be 1 to 40 lower-case letters, digits and dashes, starting with a letter.`,
  );
}

function daysOf(days = defaultDays): number {
  if (Number.isInteger(days) && days >= 1 && days <= mostDays) return days;
  throw CommandFailed.of('invalid-input', 1, `--days: must be a whole number from 1 to ${String(mostDays)}.`);
}
