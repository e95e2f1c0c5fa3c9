import type { SecretStore } from '@moult/service';

/** Creates a secret store that keeps its secrets in `values`. */
export function createStore(values = new Map<string, string>()): SecretStore {
  return {
    path: '/moult/prod/db',
    ensure: (name, make) =>
      Promise.resolve(values.has(name) ? 'found' : (values.set(name, make()), 'created')),
    replace: (name, value) => Promise.resolve(void values.set(name, value)),
    list: () => Promise.resolve([...values.keys()]),
    read: (names) => Promise.resolve(new Map([...values].filter(([name]) => names.includes(name)))),
    delete: (names) => Promise.resolve(void names.map((name) => values.delete(name))),
    deleteAll: () => Promise.reject(new Error('not used')),
  };
}
