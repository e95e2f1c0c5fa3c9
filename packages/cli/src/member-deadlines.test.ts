import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { isQueryTimeout } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, Dial } from '@moult/service';
import { expect, test } from 'vitest';
import { builtInServices } from './built-in.js';

/** Secrets that have a value for every name. */
class AnySecrets extends Map<string, string> {
  override get(): string {
    return 'secret';
  }
}

/** A connection to one member that hangs. Locating it takes longer than its deadline, which is 100 ms plus twelve round trips of 10 ms. */
function distantConnection(kind: 'adopted' | 'created'): ClusterConnection {
  const dial: Dial = () => new Promise(() => undefined);
  let located: Promise<Dial> | undefined;
  const forward = (): Promise<Dial> => (located ??= sleep(400, dial));
  const address = { scheme: 'http', host: '127.0.0.1', port: 1 } as const;
  return {
    nodes: ['node-1'],
    now: Date.now,
    roundTripMs: () => 10,
    forward,
    run: () => Promise.resolve({ code: 0, stdout: '0', stderr: '' }),
    secrets: () => Promise.resolve(new AnySecrets()),
    ...(kind === 'adopted' && { adopted: { endpoint: async () => ({ address, dial: await forward() }) } }),
  };
}

const services = await Promise.all(builtInServices.map((one) => one.load()));
const cases = services.flatMap((service) => [
  ...(service.provisioning === undefined ? [] : [[service.name, 'created', service] as const]),
  ...(service.adoption === undefined ? [] : [[service.name, 'adopted', service] as const]),
]);

test.each(cases)(
  "%s, %s: a member's deadline starts once it is located, and follows the setting and the round trip",
  async (_, kind, service) => {
    const connection = { ...distantConnection(kind), memberMs: 1 };
    const rules = service.rules({ members: [], guard: { kind: 'unread' }, unsafe: [] }, '');
    const began = performance.now();
    const driver = service.driver({ connection, rules, snapshots: tmpdir() });
    // A run raises the setting while its driver exists.
    connection.memberMs = 100;
    const { members } = await driver.look(connection.nodes);
    // A service may keep a fifth of the deadline in reserve.
    expect(members).toMatchObject([
      { answer: { kind: 'silent', because: expect.stringMatching(/\b(220|176) ms/) as string } },
    ]);
    expect(members.map(({ answer }) => answer.kind === 'silent' && isQueryTimeout(answer))).toEqual([true]);
    expect(performance.now() - began).toBeGreaterThan(400 + 170);
  },
);
