import { CommandFailed, type AccessWanted } from '@moult/service';

/** Whether issued credentials are written to files in a new folder, or returned. */
type Delivery = 'folder' | 'result';

/** A parsed `access` request. */
export type AccessRequest =
  | { readonly does: 'list' | 'enable' }
  | { readonly does: 'end' | 'end-earlier'; readonly name: string }
  | {
      readonly does: 'issue';
      readonly wanted: AccessWanted;
      /** The folder to create for the credential files. If undefined, it is named after the application. */
      readonly folder: string | undefined;
      readonly delivery: Delivery;
    };

/** The raw options of `access`. */
export interface AccessOptions {
  readonly prefix?: string | undefined;
  /** The prefix of a new application, if the cluster has logins for single applications. */
  readonly defaultPrefix?: string | undefined;
  /** Makes `end` keep the application's newest login. */
  readonly earlier?: boolean | undefined;
  /** The text of the application's own rules. */
  readonly policy?: string | undefined;
  /** Asks for a login that can only read metrics. */
  readonly monitoring?: boolean | undefined;
  readonly days?: number | undefined;
  /** The folder for the credential files. */
  readonly out?: string | undefined;
  /** Default: `folder`. */
  readonly delivery?: Delivery;
}

/** The default lifetime of application credentials. It is short, because not every service can revoke certificates. */
const defaultDays = 90;
const mostDays = 365;

/** Parses the arguments of `access`. Throws {@link CommandFailed} (1) if they are invalid. Pure. */
export function accessRequest(words: readonly string[], options: AccessOptions): AccessRequest {
  const [does = '', ...names] = words;
  if (options.earlier === true && does !== 'end')
    throw CommandFailed.ofInput('--earlier: applies only to access end NAME.');
  switch (does) {
    case 'list':
    case 'enable':
      refuseMore(does, names);
      return { does };
    case 'end':
      return {
        does: options.earlier === true ? 'end-earlier' : 'end',
        name: requireName(nameIn(does, names)),
      };
    case 'issue':
      return createIssueRequest(nameIn(does, names), options);
    default:
      throw CommandFailed.ofInput(`access ${does}: must be issue NAME, list, end NAME or enable.`);
  }
}

function refuseMore(does: string, more: readonly string[]): void {
  if (more.length > 0) throw CommandFailed.ofInput(`access ${does} does not take ${more.join(' ')}.`);
}

function createIssueRequest(name: string, options: AccessOptions): AccessRequest {
  const { prefix, defaultPrefix, policy, monitoring, days, out: folder, delivery = 'folder' } = options;
  const wanted = {
    name: requireName(name),
    prefix: prefix ?? null,
    days: daysOf(days),
    ...(defaultPrefix !== undefined && { defaultPrefix }),
    ...(policy !== undefined && { policy }),
    ...(monitoring === true && { monitoring }),
  };
  checkRules(options);
  return {
    does: 'issue',
    wanted: days === undefined ? wanted : { ...wanted, daysSaid: true },
    folder,
    delivery,
  };
}

/** Checks the options that say what a login may do. */
function checkRules({ prefix, policy, monitoring }: AccessOptions): void {
  if (monitoring === true && (prefix ?? policy) !== undefined)
    throw CommandFailed.ofInput(
      '--monitoring gives no access to data, so it cannot be combined with --prefix or --policy.',
    );
  if (policy !== undefined && prefix !== undefined)
    throw CommandFailed.ofInput(
      '--policy replaces the rules for a prefix, so it cannot be combined with --prefix.',
    );
  if (policy?.trim() === '') throw CommandFailed.ofInput('--policy: must not be empty.');
  if (prefix === '')
    throw CommandFailed.ofInput('--prefix: must not be empty, because it would match every key.');
}

function nameIn(does: string, [name, ...more]: readonly string[]): string {
  if (name === undefined) {
    throw CommandFailed.ofInput(`access ${does}: specify the name of the application.`);
  }
  refuseMore(does, more);
  return name;
}

function requireName(name: string): string {
  if (/^[a-z][a-z0-9-]{0,39}$/.test(name)) return name;
  throw CommandFailed.ofInput(
    `${name}: must be 1 to 40 lower-case letters, digits and dashes, starting with a letter.`,
  );
}

function daysOf(days = defaultDays): number {
  if (Number.isInteger(days) && days >= 1 && days <= mostDays) return days;
  throw CommandFailed.ofInput(`--days: must be a whole number from 1 to ${String(mostDays)}.`);
}
