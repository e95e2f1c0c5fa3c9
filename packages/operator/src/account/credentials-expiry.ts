import type { CloudAccess } from './cloud-access.js';
import { openClients } from './open-account.js';

/** The input and output for the expiry prompt. */
export interface ExpiryPrompt {
  readonly say: (line: string) => void;
  /** Prompts on the terminal; null if there is none. */
  readonly question: ((text: string) => Promise<string>) | null;
  readonly now: () => Date;
}

const notKnown =
  'the AWS credentials are temporary, and their expiry is unknown: a run stops midway if they expire';

/** Maximum number of prompts after invalid input. */
const questions = 3;

/**
 * Adds the expiry to temporary credentials, so that no step starts that could outlast them. Pasted keys with a session token last for hours but carry no
 * expiry: this prompts for it, or warns if there is no terminal.
 */
export async function withKnownExpiry(
  cloud: CloudAccess,
  { say, question, now }: ExpiryPrompt,
): Promise<CloudAccess> {
  using clients = openClients(cloud);
  // Missing credentials are reported by the first AWS request.
  const credentials = await clients.sts.config.credentials().catch(() => null);
  if (credentials?.sessionToken === undefined || credentials.expiration !== undefined) return cloud;
  const warning = `${notKnown}; set AWS_CREDENTIAL_EXPIRATION, or refresh them before the run`;
  for (let asked = 0; question !== null && asked < questions; asked += 1) {
    const text = (
      await question(`${notKnown}. When do they expire (14:30, 45m, 8h; empty if unknown)?`)
    ).trim();
    if (text === '') break;
    const expiration = parseExpiry(text, now());
    if (expiration !== null)
      return { ...cloud, client: { ...cloud.client, credentials: { ...credentials, expiration } } };
    say(`${text} is neither a time like 14:30 nor a duration like 45m`);
  }
  say(`warning: ${warning}`);
  return cloud;
}

/** Parses `14:30` (its next occurrence in local time), a duration from now, or an ISO 8601 time. Null for anything else. Pure. */
export function parseExpiry(text: string, now: Date): Date | null {
  const [, hours, minutes] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(text) ?? [];
  if (hours !== undefined && minutes !== undefined) {
    const end = new Date(now);
    end.setHours(Number(hours), Number(minutes), 0, 0);
    if (end <= now) end.setDate(end.getDate() + 1);
    return end;
  }
  const [all = '', wholeHours = '0', wholeMinutes = '0'] =
    /^(?:(\d{1,3})h)? ?(?:(\d{1,4})m(?:in)?)?$/.exec(text) ?? [];
  if (all !== '') return new Date(now.getTime() + (Number(wholeHours) * 60 + Number(wholeMinutes)) * 60_000);
  const end = /^\d{4}-\d\d-\d\dT/.test(text) ? new Date(text) : new Date(Number.NaN);
  return Number.isNaN(end.getTime()) ? null : end;
}
