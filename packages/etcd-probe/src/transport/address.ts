import { readAddress as readAny } from '@moult/member-probe';
import type { AddressRead } from '@moult/member-probe/internal';

/** etcd's registered client port. */
export const defaultPort = 2379;

/** Reads `host`, `host:port` or `http(s)://host[:port]`. The port is 2379 unless given, as registered for etcd. */
export function readAddress(text: string): AddressRead {
  return readAny(text, defaultPort);
}
