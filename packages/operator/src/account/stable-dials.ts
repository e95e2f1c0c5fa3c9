import type { Dial } from '@moult/service';

/**
 * Returns a function that gives the same `Dial` for the same destination, so that clients keep their connections open. Safety rule: the
 * destination names the instance, because a connection must never answer for the instance's replacement.
 */
export function stableDials(): (
  to: { readonly instance: string; readonly host: string; readonly port: number },
  dial: Dial,
) => Dial {
  const known = new Map<string, Dial>();
  return ({ instance, host, port }, dial) => {
    const key = `${instance} ${host} ${String(port)}`;
    const stable = known.get(key) ?? Object.assign(() => dial(), { isStable: true } as const);
    known.set(key, stable);
    return stable;
  };
}
