// The application's store in etcd, configured with the endpoints of all members.
import { readFileSync } from 'node:fs';
import { Etcd3 } from 'etcd3';

const read = (name) => readFileSync(name);
const client = new Etcd3({
  hosts: JSON.parse(read('endpoints.json')),
  credentials: { rootCertificate: read('ca.pem'), certChain: read('cert.pem'), privateKey: read('key.pem') },
  // Node.js refuses an IP address as the TLS server name. Every member's certificate has this name.
  grpcOptions: { 'grpc.ssl_target_name_override': 'localhost' },
  // A short deadline, so that the client soon moves on from a member that is being replaced.
  defaultCallOptions: () => ({ deadline: Date.now() + 1_000 }),
});

export const put = (key, value) => client.put(key).value(value);
export const keys = (prefix) => client.getAll().prefix(prefix).keys();
export const close = () => client.close();
