import type { Laboratory } from '@moult/laboratory';

/** Calls the HTTP API on the first server, by default with the management token. */
export function callApi(
  lab: Laboratory,
  method: string,
  path: string,
  token = '$(cat /run/consul/secrets/first-token)',
): Promise<string> {
  return lab.root(
    'consul-1',
    `echo "X-Consul-Token: ${token}" | curl -sS -H @- -X ${method} http://127.0.0.1:8500/v1/${path}`,
  );
}

/** Reads the identity of the service mesh CA. */
export async function readRoot(lab: Laboratory): Promise<object> {
  const { TrustDomain, ActiveRootID } = JSON.parse(await callApi(lab, 'GET', 'connect/ca/roots')) as Record<
    string,
    string
  >;
  return { TrustDomain, ActiveRootID };
}

/** Overwrites the beginning of these servers' Raft logs, so that they crash at every start. */
export async function damage(lab: Laboratory, nodes: readonly string[]): Promise<void> {
  const file = '/var/lib/moult/data/consul/raft/raft.db';
  const overwrite = `dd if=/dev/urandom of=${file} bs=1M count=1 conv=notrunc status=none`;
  await Promise.all(
    nodes.map((node) =>
      lab.root(node, `systemctl stop consul; ${overwrite}; systemctl start --no-block consul`),
    ),
  );
}
