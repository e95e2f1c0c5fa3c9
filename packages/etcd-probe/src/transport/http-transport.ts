import { httpTransport as httpAlone } from '@moult/member-probe';
import {
  type Address,
  type HttpTransportOptions,
  open,
  connectionOptions,
} from '@moult/member-probe/internal';
import { callGrpc } from './grpc-call.js';
import type { Transport } from './transport.js';

/** A transport to one member over HTTP/1.1, plus gRPC for the calls that need it. Each gRPC call opens its own connection. */
export function httpTransport(address: Address, options: HttpTransportOptions = {}): Transport {
  const connection = connectionOptions(address, options);
  return {
    ...httpAlone(address, options),
    grpc: async (asked) => callGrpc(await open(connection, asked.signal, 'h2'), address, asked),
  };
}
