import { X509Certificate } from 'node:crypto';
import type { SecretStore } from '@moult/service';
import { z } from 'zod';
import { operatorSecretNames } from '../access/secrets.js';
import type { MeshRoot } from '../snapshot/contents.js';

/**
 * The service mesh CA that the cluster's agents use, as far as Moult has seen. `root` is the fingerprint of its certificate. Both fields
 * are empty while a restore gives the cluster a new CA.
 */
export interface MeshRecord {
  readonly trustDomain: string;
  readonly root: string;
}

const schema: z.ZodType<MeshRecord> = z.object({ trustDomain: z.string(), root: z.string() });

const name = operatorSecretNames.meshRoot;

/** The record that names this root, or no CA at all. Pure. */
export function toMeshRecord(root: MeshRoot | null): MeshRecord {
  if (root === null) return { trustDomain: '', root: '' };
  return { trustDomain: root.trustDomain, root: new X509Certificate(root.certificate).fingerprint256 };
}

/** Reads the record. Null if none was ever written. */
export async function readMeshRecord(operators: SecretStore): Promise<MeshRecord | null> {
  if (!(await operators.list()).includes(name)) return null;
  return schema.parse(JSON.parse((await operators.read([name])).get(name) ?? 'null'));
}

/** Records the cluster's current root, unless the record names it already. */
export async function recordMeshRoot(operators: SecretStore, root: MeshRoot | null): Promise<void> {
  const value = JSON.stringify(toMeshRecord(root));
  if (JSON.stringify(await readMeshRecord(operators)) !== value) await operators.replace(name, value);
}
