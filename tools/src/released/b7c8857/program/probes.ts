import * as consul from '@moult/consul-probe';
import * as etcd from '@moult/etcd-probe';
import { type Probe, runProgram, type Surroundings, type WritingClient } from '@moult/member-probe';

const now = (): number => 1_000;

/** A user's own transport, which responds from memory. */
const transport: consul.Transport = {
  label: 'consul-1',
  request: ({ method, path }: consul.TransportRequest): Promise<consul.TransportAnswer> => {
    const known = method === 'GET' && path.startsWith('/v1/status/leader');
    const text = known ? '"10.0.1.10:8300"' : 'no such page';
    async function* body(): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(Buffer.from(text));
    }
    return Promise.resolve({ status: known ? 200 : 404, headers: new Map(), body: body() });
  },
};

/** Observes a real cluster through the probes' APIs. It is only compiled, never run. */
export async function operate(): Promise<readonly string[]> {
  const read = consul.readAddress('https://10.0.1.10:8501');
  if (read.kind === 'bad') return [read.because];
  const tls = { ca: 'ca', cert: 'cert', key: 'key' };
  const client = consul.consulClient(consul.httpTransport(read.address, { label: 'one', tls }), {
    token: 'token',
    deadlineMs: 2_000,
  });
  const health = consul.judge(await consul.look([client], { now, deadlineMs: 2_000 }), consul.defaultBounds);
  const written = await consul.writeSentinel(client, { key: 'k', value: 'v' });
  const saved = await consul.saveSnapshot(client, consul.snapshotFolder('/snapshots'), {
    name: 'one',
    atLeast: 7,
  });
  const rules = consul.consulRules({ version: '1.8.7', electionTimeoutMs: 1_000 });
  const snapshots = consul.snapshotFolder('/snapshots');
  const driver = consul.consulDriver({
    rules,
    snapshots,
    now,
    nodes: ['consul-1'],
    callMs: 1_000,
    prefix: 'moult/',
    connect: () => Promise.resolve(client),
  });
  const { members } = await driver.look(['consul-1']);
  const login = etcd.newLogin({ name: 'root', password: 'none' });
  const address = { scheme: 'http', host: '10.0.1.10', port: 2379 } as const;
  const member = etcd.etcdClient(etcd.httpTransport(address, { tls }), { login, deadlineMs: 2_000 });
  const { leaderId, version } = await member.status({ deadlineMs: 1_000 });
  const other = etcd.judge(await etcd.look([member], { now, hashes: 'yes' }));
  return [
    ...[consul.printHealth(health), etcd.printHealth(other), leaderId ?? '', version, String(members.length)],
    ...health.reasons.map(consul.describeReason),
    ...other.reasons.map(etcd.describeReason),
    ...[written.kind === 'written' ? String(written.sentinel.index) : written.because],
    ...[saved.kind === 'good' ? String(saved.index) : saved.because],
  ];
}

/** A probe for a user's own service. */
const probe: Probe<WritingClient, string, never> = {
  name: 'kv-probe',
  description: 'Asks.',
  defaultPort: 7,
  options: [['--own <path>', 'its own']],
  connect: ({ addresses, timeoutMs, options }) =>
    Promise.resolve({ kind: 'bad', because: JSON.stringify([addresses.length, timeoutMs, options['own']]) }),
  look: () => Promise.reject(new Error('nobody was connected')),
  wording: { describe: (reason) => reason, columns: [] },
};

export async function results(): Promise<unknown> {
  const client = consul.consulClient(transport);
  const refused = await client.statusPeers().catch((error: unknown) => error);
  let said = '';
  const silent = { write: () => undefined, live: false };
  const around: Surroundings = {
    out: silent,
    stop: new AbortController().signal,
    now,
    err: { write: (text) => void (said += text), live: false },
  };
  const code = await runProgram(
    probe,
    ['check', '--address', 'a:1', '--timeout', '3s', '--own', 'x'],
    around,
  );
  return {
    leader: await client.statusLeader(),
    refused: refused instanceof consul.ConsulRefused ? refused.status : refused,
    probe: [code, said.includes('3000')],
    address: consul.readAddress('consul.example'),
    path: consul.versionPath('1.8.7', '1.8.7').kind,
    etcdPath: [etcd.versionPath('3.4.23', '3.5.16').kind, etcd.versionPath('3.4.23', '3.6.1').kind],
    back: etcd.wayBack({ from: '3.5.16', to: '3.4.23', spread: 'upgraded' }).kind,
    seen: etcd.judgeSentinel({ key: 'k', value: 'v', revision: 7 }, { entries: [], revision: 6 }),
    nobody: consul.judge(await consul.look([], { now })).kind,
    tags: etcd.etcdInstanceTags([{ name: 'etcd-1', serviceAddress: '10.0.1.10' }]),
  };
}
