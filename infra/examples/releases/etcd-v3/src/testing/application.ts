import { httpTransport } from '@moult/etcd-probe';
import { Application, type Laboratory } from '@moult/laboratory';

/** The output of `access issue --json`. */
export interface Issued {
  readonly may: string;
  readonly files: Readonly<Record<'ca.pem' | 'cert.pem' | 'key.pem', string>>;
}

const port = 2379;

/** An application that has only its three issued files, and uses gRPC like etcd's own clients. */
export function applicationWith(lab: Laboratory, { files }: Issued): Application {
  const tls = { ca: files['ca.pem'], cert: files['cert.pem'], key: files['key.pem'] };
  return new Application(lab, async (reach, { node, key }) => {
    const dial = await reach.forward(node, port);
    const member = httpTransport({ scheme: 'https', host: node, port }, { tls, dial });
    const { status, says } = await member.grpc({
      path: '/etcdserverpb.KV/Put',
      headers: {},
      message: Buffer.concat([field(1, key), field(2, 'value')]),
      signal: AbortSignal.timeout(3_000),
    });
    return status === 0 ? 'written' : says;
  });
}

/** Encodes a short string as a protobuf field. */
function field(number: number, text: string): Buffer {
  const bytes = Buffer.from(text);
  return Buffer.concat([Buffer.from([(number << 3) | 2, bytes.length]), bytes]);
}
