import { withinDeadline } from '@moult/member-probe';
import { readAuthority } from '@moult/member-probe/internal/certificates';
import { etcdClient } from '../client/client.js';
import { stringField } from '../client/protobuf.js';
import { EtcdRefused } from '../client/refusal.js';
import { readMemberAuthorities, operatorSecretNames } from '../secrets/access-authority.js';
import { keptAuthoritiesIn } from '../secrets/pem.js';
import { knowsLogin } from './demand-login.js';
import type { EtcdAccessPlace } from './place.js';
import { openFirstReachableTransport, openTransport } from './reach.js';

/** The certificate is valid for this long (ms) before and after now, which allows for clock skew. */
const validMs = 900_000;

/** The deadline (ms) of a request. Hashing a password is deliberately slow, and the change needs the quorum. */
const deadlineMs = 15_000;

/** Field numbers: https://github.com/etcd-io/etcd/blob/main/api/etcdserverpb/rpc.proto */
const path = '/etcdserverpb.Auth/UserChangePassword';

/**
 * Gives `root` its stored password without knowing the current one. Over gRPC, etcd takes a client certificate's common name as the user.
 * The applications' CA signs one for `root`, whose key never leaves this process.
 */
export async function resetRootPassword(
  { reach, secrets, operators }: Omit<EtcdAccessPlace, 'nodes'>,
  nodes: readonly string[] = reach.nodes,
): Promise<void> {
  const reachable = await openFirstReachableTransport(reach, nodes);
  // An etcd 3.4 member applies a password change from a 3.5 member as an empty password.
  const { cluster } = await etcdClient(reachable, { deadlineMs }).versions();
  if (!knowsLogin(cluster)) throw new Error(`a cluster of version ${cluster} cannot change passwords safely`);
  const { authorities, rootPassword } = operatorSecretNames;
  const stored = await operators.read([authorities, rootPassword]);
  const [signing = ''] = keptAuthoritiesIn(stored.get(authorities) ?? '');
  const authority = await readAuthority(signing);
  const pair = await authority.issue(
    { name: 'root', dns: [], ips: [], uses: ['client'] },
    { notBefore: new Date(reach.now() - validMs), notAfter: new Date(reach.now() + validMs) },
  );
  const tls = { ca: await readMemberAuthorities(secrets), cert: pair, key: pair };
  const transport = await openTransport(reach, reachable.label, tls);
  const message = Buffer.concat([stringField(1, 'root'), stringField(2, stored.get(rootPassword) ?? '')]);
  const asked = { member: transport.label, question: path };
  const { status, says } = await withinDeadline(asked, { deadlineMs }, (signal) =>
    transport.grpc({ path, headers: {}, message, signal }),
  );
  if (status !== 0) throw new EtcdRefused(asked, status, says);
}
