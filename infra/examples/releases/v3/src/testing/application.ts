import { consulClient, httpTransport } from '@moult/consul-probe';
import { ConsulRefused } from '@moult/consul-probe/internal';
import { Application, type Laboratory } from '@moult/laboratory';

/** The output of `access issue --json`. */
export interface Issued {
  readonly may: string;
  readonly files: Readonly<Record<string, string>>;
}

const port = 8501;

/** An application that has only its issued files, and uses the API over TLS. */
export function applicationWith(lab: Laboratory, { files }: Issued): Application {
  const { token, 'ca.pem': ca = '', 'cert.pem': cert, 'key.pem': own } = files;
  const tls = { ca, ...(cert === undefined || own === undefined ? {} : { cert, key: own }) };
  return new Application(lab, async (reach, { node, key }) => {
    const dial = await reach.forward(node, port);
    const transport = httpTransport({ scheme: 'https', host: node, port }, { tls, dial, label: node });
    const client = consulClient(transport, { deadlineMs: 3_000, ...(token === undefined ? {} : { token }) });
    try {
      return await client.writeKey({ key, value: 'value' });
    } catch (error) {
      // Only a 403 means that this application was refused. Other errors, such as the 500 of a cluster without a leader, are thrown.
      if (error instanceof ConsulRefused && error.status === 403) return error.message;
      throw error;
    }
  });
}
