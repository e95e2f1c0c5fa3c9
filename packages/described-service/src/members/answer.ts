import { MemberRefused, MemberUnreadable } from '@moult/member-probe';
import type { MemberRequest } from '@moult/member-probe/internal';
import type { Call } from '../format/description.js';

/** An HTTP status that the service's YAML description does not accept, or a command's exit code other than 0. */
export class CallRefused extends MemberRefused {
  override readonly name = 'CallRefused';
  /** The HTTP status of the response; undefined if the call was a command. */
  readonly status: number | undefined;
  /** The exit code of a command. */
  readonly exit: number | undefined;

  constructor(
    asked: MemberRequest,
    says: string,
    code: { readonly status: number } | { readonly exit: number },
  ) {
    super(
      asked,
      says.replaceAll(/\s+/g, ' '),
      'status' in code ? `HTTP ${String(code.status)}` : `exit code ${String(code.exit)}:`,
    );
    this.status = 'status' in code ? code.status : undefined;
    this.exit = 'exit' in code ? code.exit : undefined;
  }

  override get heard(): 'no-rights' | undefined {
    return this.status === 401 || this.status === 403 ? 'no-rights' : undefined;
  }
}

/** Whether a request was rejected as such. A description does not say which errors are transient, so all others are retried. */
export function isRejected(error: unknown): boolean {
  return error instanceof CallRefused && [400, 401, 403, 404, 405].includes(error.status ?? 0);
}

/** Parses the answer to a call. The error does not quote it. */
export function parseAnswer({ as = 'json', match }: Call, text: string, asked: MemberRequest): unknown {
  if (match !== undefined) {
    const rows = [...text.replaceAll('\r\n', '\n').matchAll(new RegExp(match, 'gm'))];
    // Safety rule: some tools print an error and exit with 0, which must not read as an empty list.
    if (rows.length === 0 && text.trim() !== '')
      throw new MemberUnreadable(asked, 'nothing in it fits `match`');
    return rows.map(({ groups }) => ({ ...groups }));
  }
  if (as === 'text') return text.trim();
  if (as !== 'json') {
    const pairs = [
      ...text.matchAll(as === 'tabs' ? /^([^\t\n]+)\t(.*)$/gm : /^[ \t]*([^#\s:=][^\n:=]*)[:=](.*)$/gm),
    ];
    return Object.fromEntries(pairs.map(([, key = '', value = '']) => [key.trim(), value.trim()]));
  }
  try {
    return JSON.parse(text);
  } catch {
    throw new MemberUnreadable(asked, 'it is not JSON; set `as` to pairs, tabs or text');
  }
}
