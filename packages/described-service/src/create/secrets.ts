import { randomBytes } from 'node:crypto';
import { generateServerCertificates } from '@moult/member-probe/internal/certificates';
import { CommandFailed, type Provisioning, type SecretStore } from '@moult/service';
import { z } from 'zod';
import type { Creation } from '../format/creation.js';
import { toStoredName } from './secret-names.js';

/** Lists the secrets that were stored completely. It tells a lost secret from one that a description has gained since. */
const inventory = 'generated';

/**
 * The secrets that Moult reads to query the members. A generated one may be missing, because a description can gain it before `apply` has
 * stored it.
 */
export function listSecrets({
  secrets = [],
  certificates,
}: Creation): Pick<Provisioning, 'operatorSecrets' | 'optionalSecrets'> {
  return {
    operatorSecrets: [inventory, ...(certificates === true ? ['ca'] : [])],
    optionalSecrets: secrets.map(toStoredName),
  };
}

/** Creates the function that generates a cluster's missing secrets and certificates. */
export function createSecretGenerator(service: string, creation: Creation): Provisioning['ensureSecrets'] {
  return async (store, { nodes }, now, restricted) => {
    const secrets = (creation.secrets ?? []).map(toStoredName);
    const ofCertificates =
      creation.certificates === true ? ['ca', ...nodes.map(({ name }) => `server-${name}`)] : [];
    const wanted = [...secrets, ...ofCertificates];
    const present = await store.list();
    const generated = await readInventory(store, present);
    refuseLost(
      store,
      wanted.filter((name) => generated.includes(name) && !present.includes(name)),
    );
    for (const name of secrets) if (!present.includes(name)) await store.ensure(name, generateSecret);
    // The certificates are one set, so an interrupted attempt is replaced as a whole.
    if (ofCertificates.some((name) => !present.includes(name))) {
      const stores = { nodes: store, operators: restricted?.operators };
      for (const [name, text] of await generateServerCertificates(stores, service, nodes, now))
        await store.replace(name, text);
    }
    if (!present.includes(inventory) || wanted.some((name) => !generated.includes(name)))
      await store.replace(inventory, JSON.stringify({ names: [...new Set([...generated, ...wanted])] }));
  };
}

/** 128 bits in hexadecimal digits, which need no quoting in any configuration file. */
export function generateSecret(): string {
  return randomBytes(16).toString('hex');
}

async function readInventory(store: SecretStore, present: readonly string[]): Promise<readonly string[]> {
  if (!present.includes(inventory)) return [];
  const text = (await store.read([inventory])).get(inventory) ?? '';
  return z.object({ names: z.array(z.string()) }).parse(JSON.parse(text)).names;
}

/** Safety rule: a lost secret is never generated again, because the members and their data depend on its value. */
function refuseLost({ path }: SecretStore, lost: readonly string[]): void {
  if (lost.length === 0) return;
  const because = `${lost.join(', ')} below ${path} cannot be generated again, because the members would reject new values. Store them again: a running node has its copies in /run/moult-service/secrets.`;
  throw CommandFailed.of('secret-missing', 4, because);
}
