// The application's store in Consul, accessed through the local agent.
import Consul from 'consul';

const consul = new Consul({ defaults: { timeout: 1_000 } });

export async function put(key, value) {
  if (!(await consul.kv.set(key, value))) throw new Error(`${key} was not written`);
}
export const keys = (prefix) => consul.kv.keys(prefix);
export const close = () => consul.destroy();
