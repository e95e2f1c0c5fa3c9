import type { Machine } from './probe.js';

/** Whether a URL starts to respond successfully within ten seconds, which allows for a slow proxy. */
export async function isReachable(machine: Machine, url: string): Promise<boolean> {
  const response = await machine.fetch(url, 10_000).catch(() => undefined);
  await response?.body?.cancel();
  return response?.ok === true;
}

/** Downloads a file of some tens of megabytes into memory, within five minutes. */
export async function download(machine: Machine, url: string): Promise<Uint8Array> {
  const response = await machine.fetch(url, 300_000);
  if (!response.ok) throw new Error(`${url} responded with HTTP status ${String(response.status)}`);
  return new Uint8Array(await response.arrayBuffer());
}
