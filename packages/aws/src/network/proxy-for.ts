import { BlockList, isIP, isIPv4 } from 'node:net';
import { type Environment, variable } from './variables.js';

/** Loopback and link-local addresses, such as EC2's metadata service, which are never proxied. */
const near = new BlockList();
near.addSubnet('127.0.0.0', 8, 'ipv4');
near.addSubnet('169.254.0.0', 16, 'ipv4');
near.addAddress('::1', 'ipv6');

/**
 * The proxy for a URL, or null for a direct connection. It reads `HTTPS_PROXY`, `HTTP_PROXY`, `ALL_PROXY` and `NO_PROXY`, lower-case names
 * first, as the AWS CLI and curl do. Localhost, and thus a local cloud, is never proxied. Throws an Error that names the variable if it is
 * not the URL of an HTTP proxy. Pure.
 */
export function proxyFor(url: URL, environment: Environment): URL | null {
  const host = hostOf(url);
  const isNear = host === 'localhost' || host.endsWith('.localhost') || isIn(near, host);
  if (isNear || isExcepted(url, variable(environment, 'no_proxy') ?? variable(environment, 'NO_PROXY') ?? ''))
    return null;
  const own = `${url.protocol.slice(0, -1)}_proxy`;
  const names = [own, own.toUpperCase(), 'all_proxy', 'ALL_PROXY'];
  const name = names.find((one) => variable(environment, one) !== undefined);
  return name === undefined ? null : proxyOf(name, variable(environment, name) ?? '');
}

function proxyOf(name: string, value: string): URL {
  const text = value.includes('://') ? value : `http://${value}`;
  if (!URL.canParse(text)) throw new Error(`${name} is not an address of a proxy like ${example}`);
  const proxy = new URL(text);
  if (/^https?:$/.test(proxy.protocol)) return proxy;
  const kind = proxy.protocol.slice(0, -1);
  throw new Error(
    `${name} names a ${kind} proxy, and Moult supports only HTTP proxies: set HTTPS_PROXY to one like ${example}, or NO_PROXY=* where none is needed`,
  );
}

const example = 'http://proxy.example.com:3128';

function hostOf({ hostname }: URL): string {
  return hostname.replaceAll(/^\[|\]$/g, '').toLowerCase();
}

function isExcepted(url: URL, exceptions: string): boolean {
  const host = hostOf(url);
  const port = url.port || (url.protocol === 'https:' ? '443' : '80');
  return exceptions
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => {
      if (entry === '' || entry === '*') return entry === '*';
      if (isIP(host) !== 0 && entry.includes('/')) return isInBlock(entry, host);
      const [, name = entry, wanted] = /^([^:]+|\[.+\]):(\d+)$/.exec(entry) ?? [];
      if (wanted !== undefined && wanted !== port) return false;
      const bare = name.replace(/^\*?\./, '').replaceAll(/^\[|\]$/g, '');
      return host === bare || host.endsWith(`.${bare}`);
    });
}

function isInBlock(block: string, host: string): boolean {
  const [network = '', bits = ''] = block.split('/');
  const most = isIPv4(network) ? 32 : 128;
  if (isIP(network) === 0 || !/^\d+$/.test(bits) || Number(bits) > most) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), isIPv4(network) ? 'ipv4' : 'ipv6');
  return isIn(list, host);
}

function isIn(list: BlockList, host: string): boolean {
  return isIP(host) !== 0 && list.check(host, isIPv4(host) ? 'ipv4' : 'ipv6');
}
