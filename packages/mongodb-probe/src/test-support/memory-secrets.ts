import type { SecretStore } from '@moult/service';

/** A secret store over a map. */
export function memorySecrets(values: Map<string, string> = new Map()): SecretStore {
  return {
    path: '/moult/test/orders',
    ensure: () => Promise.reject(new Error('not used')),
    replace: (name, value) => Promise.resolve(void values.set(name, value)),
    list: () => Promise.resolve([...values.keys()].toSorted()),
    read: (names) => Promise.resolve(new Map([...values].filter(([name]) => names.includes(name)))),
    delete: (names) => {
      for (const name of names) values.delete(name);
      return Promise.resolve();
    },
    deleteAll: () => Promise.reject(new Error('not used')),
  };
}
