import type { Laboratory } from '@moult/laboratory';

/** Manual interventions and simulated accidents on an etcd cluster. */
export class ByHand {
  readonly #lab: Laboratory;

  constructor(lab: Laboratory) {
    this.#lab = lab;
  }

  /** Runs etcdctl on a node's instance. */
  ctl(node: string, args: string): Promise<string> {
    const own = `/run/etcd/secrets/server-${node}`;
    return this.#lab.root(
      node,
      `etcdctl --cacert /run/etcd/secrets/client-ca --cert ${own} --key ${own} ${args}`,
    );
  }

  /** Tests whether a member's peer port accepts a connection from another node that presents the certificate `own`. */
  async asPeer(way: { readonly from: string; readonly to: string }, own: string): Promise<string> {
    const { nodes } = await this.#lab.describe();
    const address = nodes.find(({ name }) => name === way.to)?.serviceAddress ?? '';
    // With ALPN, curl would use HTTP/2, which the peer port reserves for gRPC.
    const ask = `curl --no-alpn --silent --show-error --cacert /run/etcd/secrets/peer-ca --cert "$own" --key "$own"`;
    const script = [
      'own=$(mktemp /run/own.XXXXXX)',
      `cat >"$own" <<'END'\n${own.trim()}\nEND`,
      `if ${ask} --output /dev/null https://${address}:2380/version; then echo answers; else echo refuses; fi`,
      'rm "$own"',
    ];
    return this.#lab.root(way.from, script.join('\n'));
  }

  /** Adds a learner that never starts, and returns its id. */
  async addLearner(node: string): Promise<string> {
    const said = await this.ctl(node, 'member add late --learner --peer-urls=https://127.0.0.1:1');
    return /Member\s+([0-9a-f]+) added/.exec(said)?.[1] ?? '';
  }

  /** Raises or clears the NOSPACE alarm, which a member raises through Raft when its data exceeds the quota. */
  async alarm(node: string, action: 'ACTIVATE' | 'DEACTIVATE'): Promise<void> {
    const memberID = await this.#memberId(node);
    const own = `/run/etcd/secrets/server-${node}`;
    const body = JSON.stringify({ action, memberID, alarm: 'NOSPACE' });
    const url = 'https://127.0.0.1:2379/v3/maintenance/alarm';
    const tls = `--cacert /run/etcd/secrets/client-ca --cert ${own} --key ${own}`;
    await this.#lab.root(node, `curl --fail --silent --show-error ${tls} --data '${body}' ${url}`);
  }

  async #memberId(node: string): Promise<string> {
    const status = await this.ctl(node, 'endpoint status --write-out=json');
    return /"member_id":(\d+)/.exec(status)?.[1] ?? '';
  }

  /** Silently overwrites a value in a running member's data file with one of the same length, like a failing disk. */
  async corrupt(node: string, from: string, to: string): Promise<void> {
    if (from.length !== to.length) throw new Error('a disk changes bytes, and does not move them');
    const script = [
      `db=$(jq -r '."data-dir"' /run/etcd/config.json)/member/snap/db`,
      `places=$(grep -obaF '${from}' "$db" | cut -d: -f1)`,
      '[ -n "$places" ]',
      `for at in $places; do printf %s '${to}' | dd of="$db" bs=1 seek="$at" conv=notrunc status=none; done`,
    ];
    await this.#lab.root(node, `set -e\n${script.join('\n')}`);
  }

  async stop(node: string): Promise<void> {
    await this.#lab.root(node, 'systemctl stop etcd');
  }

  async start(node: string): Promise<void> {
    await this.#lab.root(node, 'systemctl start etcd');
  }
}
