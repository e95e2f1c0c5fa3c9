import type { ServiceAlert } from '@moult/rolling-upgrade/internal';

/** A finding of `status --check`. Unlike an alert of a service, it may say that Moult could not tell. */
export interface StatusFinding extends Omit<ServiceAlert, 'severity'> {
  readonly severity: ServiceAlert['severity'] | 'unknown';
}
