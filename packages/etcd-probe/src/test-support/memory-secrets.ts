import type { SecretStore } from '../secrets/ensure-etcd-secrets.js';
import type { RenewableSecrets } from '../secrets/renew-etcd-secrets.js';

/** An in-memory secret store. An `onWrite` hook that throws simulates a kill of the writer. */
export class MemorySecrets implements SecretStore, RenewableSecrets {
  readonly kept: Map<string, string>;
  onWrite: () => void = () => undefined;

  constructor(kept: ReadonlyMap<string, string> = new Map()) {
    this.kept = new Map(kept);
  }

  list(): Promise<readonly string[]> {
    return Promise.resolve([...this.kept.keys()].sort());
  }

  read(wanted: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const absent = wanted.filter((name) => !this.kept.has(name));
    if (absent.length > 0) return Promise.reject(new Error(`there is no secret ${absent.join(', ')}`));
    return Promise.resolve(new Map(wanted.map((name) => [name, this.kept.get(name) ?? ''])));
  }

  async ensure(name: string, make: () => string): Promise<'created' | 'found'> {
    const value = make();
    if (this.kept.has(name)) return 'found';
    await this.replace(name, value);
    return 'created';
  }

  replace(name: string, value: string): Promise<void> {
    this.kept.set(name, value);
    return Promise.resolve().then(this.onWrite);
  }

  async delete(names: readonly string[]): Promise<void> {
    for (const name of names) {
      this.kept.delete(name);
      await Promise.resolve().then(this.onWrite);
    }
  }

  async deleteAll(): Promise<void> {
    await this.delete([...this.kept.keys()]);
  }
}
