// Writes a key directly to a server's API with the credentials from `access issue`, and prints the stored value.
import { readFileSync } from 'node:fs';
import Consul from 'consul';

const [, , host, key, value] = process.argv;
const read = (name) => readFileSync(name);
const tls = { ca: read('ca.pem'), cert: read('cert.pem'), key: read('key.pem') };
const consul = new Consul({ host, port: 8501, secure: true, ...tls, defaults: { timeout: 5_000 } });
await consul.kv.set(key, value);
process.stdout.write((await consul.kv.get(key)).Value);
consul.destroy();
