import { readAddress as readAny } from '@moult/member-probe';
import type { AddressRead } from '@moult/member-probe/internal';

/** The default port of Patroni's REST API (`restapi.listen`). */
export const defaultPort = 8008;

/** Reads where a member's Patroni listens: `host`, `host:port` or `http(s)://host[:port]`. The port is 8008 unless given. */
export function readAddress(text: string): AddressRead {
  return readAny(text, defaultPort);
}
