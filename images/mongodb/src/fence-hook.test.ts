// @module-tag programs
import { join } from 'node:path';
import { runFenceCode } from '@moult/guest-files/internal/fence-hook';
import { expect, test } from 'vitest';

/** Runs the hook of the first member. Each member has its configuration, and its reply to `hello`. */
const code = `
sys.modules['pymongo'] = type('pymongo', (), {'MongoClient': None})
assess = runpy.run_path(${JSON.stringify(join(import.meta.dirname, '../cluster/fence/fence-hook'))})['assess']
assess.__globals__['read_members'] = lambda: given
assess.__globals__['run_command'] = lambda address, command: given[0 if address == '127.0.0.1' else int(address)]
stalled_leader.has_working_volume = lambda address: True
print(assess())`;

const primary = { isWritablePrimary: true };

test.each<[string, readonly object[], string]>([
  ['a primary with two secondaries', [primary, {}, {}], 'due'],
  ['a secondary', [{ isWritablePrimary: false }, {}, {}], 'follower'],
  ['a recovering peer', [primary, {}, { secondary: false }], 'blocked 2 is not a secondary'],
  ['a delayed peer', [primary, {}, { secondaryDelaySecs: 60 }], 'blocked 2 is delayed'],
  ['a peer without a vote', [primary, {}, { votes: 0 }], 'blocked the other members are no majority'],
  ['peers without priority', [primary, { priority: 0 }, { priority: 0 }], 'blocked no other member may lead'],
])('the decision for %s', (_, changes, decision) => {
  const usual = { me: '0:27017', secondary: true, votes: 1, priority: 1 };
  const members = changes.map((one, index) => ({ host: `${String(index)}:27017`, ...usual, ...one }));
  expect(runFenceCode(code, members)).toBe(decision);
});
