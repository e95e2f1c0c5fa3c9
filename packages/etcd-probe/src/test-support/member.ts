import type { Tls } from '@moult/member-probe/internal';
import { MemberContainer } from '@moult/member-fixture';
import { GenericContainer, type StartedTestContainer, Wait } from 'testcontainers';
import { etcdClient, type ClientOptions, type EtcdClient } from '../client/client.js';
import { etcdSecretNames } from '../secrets/new-etcd-secrets.js';
import { httpTransport } from '../transport/http-transport.js';
import { etcdImage, type FixtureVersion } from './etcd-image.js';
import { leftovers } from './leftovers.js';

/** Everything one member is started with. */
export interface MemberSpec {
  readonly node: string;
  readonly version: FixtureVersion;
  /** The member's own loopback address. Its container shares the host's network, so the address stays the same across restarts. */
  readonly address: string;
  readonly args: readonly string[];
  readonly volume: string;
  /** The cluster's TLS secrets, or null without TLS. */
  readonly secrets: ReadonlyMap<string, string> | null;
}

/** A real member of etcd in a container. */
export class Member extends MemberContainer {
  #spec: MemberSpec;

  private constructor(spec: MemberSpec, started: StartedTestContainer) {
    super(started);
    this.#spec = spec;
  }

  static async start(spec: MemberSpec): Promise<Member> {
    return new Member(spec, await startContainer(spec));
  }

  get spec(): MemberSpec {
    return this.#spec;
  }

  get url(): string {
    return `${schemeOf(this.#spec)}://${this.#spec.address}:2379`;
  }

  /** A client of this member, with the operator's certificate if the cluster uses TLS. */
  get client(): EtcdClient {
    return this.clientWith({});
  }

  clientWith(options: ClientOptions, tls: Tls = operatorTls(this.#spec.secrets)): EtcdClient {
    const { address } = this.#spec;
    return etcdClient(
      httpTransport({ scheme: schemeOf(this.#spec), host: address, port: 2379 }, { tls }),
      options,
    );
  }

  /** Runs a program in the member's container and returns its output. */
  async run(
    command: readonly string[],
    files: readonly { content: Buffer; target: string }[] = [],
  ): Promise<string> {
    if (files.length > 0) await this.started.copyContentToContainer([...files]);
    const { output, exitCode } = await this.started.exec([...command]);
    if (exitCode !== 0) throw new Error(`${command.join(' ')} ended with ${String(exitCode)}: ${output}`);
    return output;
  }

  /** Replaces bytes in a stopped member's database file, to simulate silent disk corruption. */
  async corrupt(from: string, to: string): Promise<void> {
    const engine = await this.engine();
    const folder = '/data/etcd/member/snap';
    const chunks: Buffer[] = [];
    for await (const chunk of await engine.getArchive({ path: `${folder}/db` }))
      chunks.push(Buffer.from(chunk));
    // The tar archive is uncompressed, so the file's bytes can be replaced in place.
    const archive = Buffer.concat(chunks).toString('latin1');
    if (from.length !== to.length || !archive.includes(from))
      throw new Error(`${from} is not in the data file`);
    await engine.putArchive(Buffer.from(archive.replaceAll(from, to), 'latin1'), { path: folder });
  }

  /**
   * Replaces the container and keeps the data and the address, as an upgrade does, optionally with another version. Waits until the log
   * matches `words`.
   */
  async replace(version: FixtureVersion = this.#spec.version, words: RegExp = anyStart): Promise<void> {
    await this.replaceBy(() => startContainer({ ...this.#spec, version }, words));
    this.#spec = { ...this.#spec, version };
  }
}

function schemeOf({ secrets }: MemberSpec): 'http' | 'https' {
  return secrets === null ? 'http' : 'https';
}

function operatorTls(secrets: MemberSpec['secrets']): Tls {
  if (secrets === null) return {};
  const own = secrets.get(etcdSecretNames.operator) ?? '';
  return { ca: secrets.get(etcdSecretNames.clientAuthority) ?? '', cert: own, key: own };
}

/** Matches a startup log line of any etcd version. */
const anyStart = /serving client|ready to serve|starting etcd|raft/i;

async function startContainer(
  { node, version, address, args, volume, secrets }: MemberSpec,
  words: RegExp = anyStart,
): Promise<StartedTestContainer> {
  const scheme = secrets === null ? 'http' : 'https';
  const files = [...(secrets ?? [])].map(([name, content]) => ({ content, target: `/run/secrets/${name}` }));
  const container = new GenericContainer(await etcdImage(version))
    .withName(leftovers.name(node))
    .withNetworkMode('host')
    .withBindMounts([{ source: volume, target: '/data', mode: 'rw' }])
    .withCopyContentToContainer(files)
    .withCommand([
      ...[`--name=${node}`, '--data-dir=/data/etcd', '--log-outputs=stderr', '--logger=zap'],
      `--listen-client-urls=${scheme}://${address}:2379`,
      `--advertise-client-urls=${scheme}://${address}:2379`,
      `--listen-peer-urls=${scheme}://${address}:2380`,
      `--initial-advertise-peer-urls=${scheme}://${address}:2380`,
      ...(secrets === null ? [] : tlsArgs(node)),
      ...args,
    ])
    .withWaitStrategy(Wait.forLogMessage(words))
    .withStartupTimeout(30_000);
  return container.start();
}

function tlsArgs(node: string): readonly string[] {
  const file = (name: string): string => `/run/secrets/${name}`;
  const { peerAuthority, clientAuthority, peer, server } = etcdSecretNames;
  return [
    `--peer-trusted-ca-file=${file(peerAuthority)}`,
    '--peer-client-cert-auth',
    `--peer-cert-file=${file(peer(node))}`,
    `--peer-key-file=${file(peer(node))}`,
    `--trusted-ca-file=${file(clientAuthority)}`,
    '--client-cert-auth',
    `--cert-file=${file(server(node))}`,
    `--key-file=${file(server(node))}`,
  ];
}
