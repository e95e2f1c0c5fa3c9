import { X509Certificate } from 'node:crypto';
import { certificatesIn, findIssuer } from '@moult/member-probe/internal/certificates';
import type { RotationContext } from '@moult/service';
import { expect, test } from 'vitest';
import { memorySecrets } from '../test-support/memory-secrets.js';
import { access } from './access.js';
import { certificates, rotation } from './rotation.js';
import { ensureSecrets } from './secrets.js';

type Secrets = ReadonlyMap<string, string>;

const nodes = [1, 2, 3, 4, 5].map((at) => ({
  name: `db-${String(at)}`,
  zone: 'a',
  serviceAddress: `10.0.0.${String(at)}`,
}));
const description = { environment: 'test', cluster: 'orders', nodes };

const listKeys = (secrets: Secrets): readonly string[] => secrets.get('keyfile')?.match(/[\w+/]+/g) ?? [];

/** Whether a member that started with `own` accepts the certificate and a key of one that started with `other`. */
function checkPeer(own: Secrets, other: Secrets): readonly boolean[] {
  const shown = new X509Certificate(other.get('server-db-5') ?? '');
  return [
    certificatesIn(own.get('ca') ?? '').some((one) => shown.verify(new X509Certificate(one).publicKey)),
    listKeys(other).some((key) => listKeys(own).includes(key)),
  ];
}

test('members of adjacent stages accept each other, and the old certificates and key are refused at the end', async () => {
  const values = new Map<string, string>();
  const [secrets, operators] = [memorySecrets(values), memorySecrets()];
  await ensureSecrets(secrets, description, Date.parse('2020-01-10T00:00Z'));
  const first = new Map(values);
  expect(await findIssuer({ nodes: secrets, operators }, 'server-db-1')).toBeNull();
  expect(await access.membersEnd?.(operators, secrets)).toMatch(/^2030-01/);
  const context = {
    description,
    now: Date.parse('2025-01-10T00:00Z'),
    operators: () => Promise.resolve(operators),
  } as unknown as RotationContext;
  let from: string | null = null;
  do {
    const before = new Map(values);
    const to = rotation.next(from, 'forward');
    await rotation.write(secrets, { from, to }, context);
    expect([...checkPeer(before, values), ...checkPeer(values, before)], String(to)).not.toContain(false);
    from = to;
  } while (from !== null);
  expect(checkPeer(values, first)).toEqual([false, false]);
  expect([...values.keys()]).toEqual([...first.keys()]);
  expect(await findIssuer({ nodes: secrets, operators }, 'server-db-1')).not.toBeNull();
  expect(await access.membersEnd?.(operators, secrets)).toMatch(/^2035-01/);
  await certificates.reissue(secrets, context);
  const [kept = ''] = (await operators.read(['ca-authorities'])).values();
  expect(certificatesIn(kept)).toEqual([values.get('ca')]);
});
