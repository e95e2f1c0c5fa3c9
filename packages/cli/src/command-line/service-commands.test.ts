import { join } from 'node:path';
import { shippedDescriptions } from '@moult/described-service/files';
import { expect, test } from 'vitest';
import { describedEntry } from './service-commands.js';

test("a description in the working folder is the team's own, and a shipped one is not", () => {
  const own = describedEntry({ name: 'ledger', path: join(process.cwd(), 'ledger.moult.yaml') });
  expect(own.isOwnDescription).toBe(true);
  expect(new Set(shippedDescriptions().map((file) => describedEntry(file).isOwnDescription))).toEqual(
    new Set([false]),
  );
});
