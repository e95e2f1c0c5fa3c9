import { expect, test } from 'vitest';
import { isProduction } from './production.js';

test.each(['prod', 'production', 'prod-eu', 'prod2', 'eu-prod', 'orders-production-1'])(
  '%s is production',
  (environment) => {
    expect(isProduction({ environment })).toBe(true);
  },
);

test.each(['staging', 'products', 'preprod', 'pre-prod', 'non-production', null])(
  '%s is production only if it requires a rehearsal',
  (environment) => {
    expect(isProduction({ environment })).toBe(false);
    expect(isProduction({ environment, requireRehearsal: true })).toBe(true);
  },
);
