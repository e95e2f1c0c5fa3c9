// An application with the unmodified etcd client from npm. It writes keys and reads them back until a file `stop` exists, and then prints
// its results. Its folder has its issued files, and ETCDCTL_ENDPOINTS lists the members.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';

const [folder = '', prefix = ''] = process.argv.slice(2);
const read = (name) => readFileSync(join(folder, name));
const client = new Etcd3({
  hosts: (process.env.ETCDCTL_ENDPOINTS ?? '').split(','),
  credentials: { rootCertificate: read('ca.pem'), certChain: read('cert.pem'), privateKey: read('key.pem') },
  // Node.js refuses an IP address as the TLS server name. Every member's certificate has this name.
  grpcOptions: { 'grpc.ssl_target_name_override': 'localhost' },
  // A short deadline, so that the client soon moves on from a member that is being replaced.
  defaultCallOptions: () => ({ deadline: Date.now() + 1_000 }),
});

const acknowledged = [];
const unread = [];
const failures = {};
for (let at = 0; !existsSync(join(folder, 'stop')); at += 1) {
  const [key, value] = [`${prefix}${at}`, `value ${at}`];
  try {
    await client.put(key).value(value);
    acknowledged.push(key);
    if ((await client.get(key).string()) !== value) unread.push(key);
  } catch (error) {
    failures[error.message] = (failures[error.message] ?? 0) + 1;
  }
  await sleep(100);
}
client.close();
process.stdout.write(`${JSON.stringify({ acknowledged, unread, failures })}\n`);
