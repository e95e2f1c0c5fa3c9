import type { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { parseHostKey, type HostKey } from '../ssh/host-key.js';
import { Objects, type ObjectLocation } from './objects.js';
import { parseRecord } from './stored-record.js';

const pinSchema = z.object({ instance: z.string(), hostKeys: z.array(z.string()).min(1) });

/** A store of instances' SSH host keys that all operators share. */
export interface Pins {
  keysOf(instance: string): Promise<readonly HostKey[] | null>;
  /** Stores keys unless some are already stored, and returns the stored ones. */
  pin(instance: string, keys: readonly HostKey[]): Promise<readonly HostKey[]>;
}

/**
 * Write-once host keys in S3, by instance id. They are read from the console when an instance is new, because the console no longer has
 * them when it is replaced months later. If root volumes are replaced, the keys change with them and are stored by root volume id.
 */
export class S3Pins implements Pins {
  readonly #objects: Objects;

  constructor(s3: S3Client, place: ObjectLocation) {
    this.#objects = new Objects(s3, place);
  }

  async keysOf(instance: string): Promise<readonly HostKey[] | null> {
    const name = nameOf(instance);
    const stored = await this.#objects.read(name);
    return stored === null ? null : this.#parsed(instance, stored.body);
  }

  async pin(instance: string, keys: readonly HostKey[]): Promise<readonly HostKey[]> {
    const body = JSON.stringify({ instance, hostKeys: keys.map(({ type, blob }) => `${type} ${blob}`) });
    const outcome = await this.#objects.write(nameOf(instance), body, { kind: 'absent' });
    // Two runners may pin keys concurrently; the first write wins.
    return outcome === 'written' ? keys : ((await this.keysOf(instance)) ?? keys);
  }

  #parsed(instance: string, body: string): readonly HostKey[] {
    const where = this.#objects.name(nameOf(instance));
    const pin = parseRecord(where, body, pinSchema).value;
    if (pin.instance !== instance)
      throw new Error(`${where} holds the host keys of another instance, ${pin.instance}.`);
    return pin.hostKeys.map((line) => {
      const key = parseHostKey(line);
      if (key === undefined) throw new Error(`${where} holds something that is not a host key.`);
      return key;
    });
  }
}

function nameOf(instance: string): string {
  if (!/^(i|vol)-[0-9a-z-]+$/.test(instance))
    throw new TypeError(`${instance} is not an id of an instance or a volume.`);
  return `${instance}.json`;
}
