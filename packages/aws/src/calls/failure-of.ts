import type { Outcome } from '@moult/rolling-upgrade/internal';
import { isFatalAwsError } from '../wait/fatal.js';
import { capacityErrors, notYet, throttled } from './error-codes.js';
import { LeaseEnded } from './fence.js';

/** The outcome of a call that did not succeed: retry later, result unknown, or refused. */
export type Failure = Exclude<Outcome, { readonly kind: 'done' }>;

/** Network errors that occur before a connection exists, so nothing was sent. */
const neverConnected: ReadonlySet<string> = new Set(['ECONNREFUSED', 'EAI_AGAIN', 'ENOTFOUND']);

interface AwsFault {
  readonly code?: unknown;
  readonly $metadata?: {
    readonly httpStatusCode?: number | undefined;
    readonly attempts?: number | undefined;
  };
}

/** Classifies an AWS client error as transient, unknown or permanent. Never throws. */
export function failureOf(error: unknown): Failure {
  if (!(error instanceof Error)) return { kind: 'unknown', because: String(error) };
  if (error instanceof LeaseEnded) {
    return { kind: error.sent === 'yes' ? 'unknown' : 'again', because: error.message };
  }
  const because = errorLine(error);
  if (isFatalAwsError(error)) return { kind: 'refused', because: `${because} ${adviceFor(error.name)}` };
  if (
    throttled.has(error.name) ||
    capacityErrors.has(error.name) ||
    notYet.has(error.name) ||
    isNewProfile(error)
  ) {
    return { kind: 'again', because };
  }
  return unlisted(error, because);
}

/**
 * Detects a newly created instance profile, which EC2 does not see for some seconds. The error code is generic, so the message must be
 * matched: `Value (…) for parameter iamInstanceProfile.name is invalid. Invalid IAM Instance Profile name`. If the profile really does not
 * exist, the step's deadline ends the retries. https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot.html
 */
function isNewProfile({ name, message }: Error): boolean {
  return name === 'InvalidParameterValue' && /iamInstanceProfile|IAM instance profile/i.test(message);
}

function unlisted(error: Error & AwsFault, because: string): Failure {
  const { code, $metadata = {} } = error;
  const { httpStatusCode: status = 0, attempts = 1 } = $metadata;
  if (typeof code === 'string' && neverConnected.has(code) && attempts === 1) {
    return { kind: 'again', because };
  }
  // After a server or network error, the call may have taken effect anyway.
  const isOurs = status >= 400 && status < 500;
  return { kind: isOurs ? 'refused' : 'unknown', because };
}

/** Formats an error as one short line, because EC2 appends kilobytes of encoded detail to a denial. */
export function errorLine(error: Error): string {
  const message = error.message.replaceAll(/\s+/g, ' ').slice(0, 300);
  return message.startsWith(error.name) ? message : `${error.name}: ${message}`;
}

/** Advice for the operator on how to resolve an AWS error code. */
function adviceFor(name: string): string {
  switch (name) {
    case 'UnauthorizedOperation':
      return 'Allow the action for these credentials, then resume.';
    case 'OptInRequired':
    case 'Blocked':
    case 'PendingVerification':
      return 'AWS must unlock the account for this, then resume.';
    // EC2 returns RequestExpired both for expired credentials and for a wrong clock. Expired credentials are far more common.
    case 'RequestExpired':
      return 'Renew the credentials; if they are fresh, set the clock of this machine. Then resume.';
    case 'RequestTimeTooSkewed':
    case 'RequestInTheFuture':
      return 'Set the clock of this machine, then resume.';
    default:
      return 'Renew the credentials, then resume.';
  }
}
