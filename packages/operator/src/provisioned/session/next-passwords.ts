import { randomBytes } from 'node:crypto';
import { type SecretStore, type ServiceDefinition, tryParseJson } from '@moult/service';
import { z } from 'zod';
import type { SecretStores } from './cluster-stores.js';
import { openAllowedOperatorSecrets } from './cluster-secrets.js';

/** An operator-only secret with the new passwords of an unfinished rotation as JSON, and `null` afterwards. */
const secret = 'next-passwords';

type Passwords = Readonly<Record<string, string>>;

const schema = z.record(z.string(), z.string().regex(/^[\w-]+$/)).nullable();

/** Reads the new passwords by the names of their secrets. Null if no rotation is unfinished. */
export async function readNextPasswords(operators: SecretStore): Promise<Passwords | null> {
  if (!(await operators.list()).includes(secret)) return null;
  const parsed = schema.safeParse(tryParseJson((await operators.read([secret])).get(secret) ?? ''));
  if (parsed.success) return parsed.data;
  throw new Error(`${operators.path}/${secret} is not a valid record of a password rotation`);
}

/** Whether a password rotation is unfinished, as far as the caller may read. */
export async function isRotatingPasswords(
  service: ServiceDefinition,
  stores: SecretStores,
): Promise<boolean> {
  const operators = service.provisioning?.passwords && (await openAllowedOperatorSecrets(stores));
  return operators !== undefined && (await readNextPasswords(operators)) !== null;
}

/** Generates new passwords. Safety rule: they are stored before any member gets them, so that a kill cannot lose them. */
export async function createNextPasswords(
  operators: SecretStore,
  names: readonly string[],
): Promise<Passwords> {
  const passwords = Object.fromEntries(names.map((name) => [name, randomBytes(24).toString('base64url')]));
  await operators.replace(secret, JSON.stringify(passwords));
  return passwords;
}

/** Ends the rotation. The secret stays, because SSM recreates a deleted parameter only after a delay. */
export async function clearNextPasswords(operators: SecretStore): Promise<void> {
  await operators.replace(secret, 'null');
}
