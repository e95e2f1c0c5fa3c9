import { ensureBaseImage, type MadeBase } from './base-image.js';
import type { Base } from './base-recipe.js';
import type { Engine } from './engine.js';
import type { BaseWatch } from './port.js';

/** Provides a base image, sharing one build among concurrent callers. */
export type BaseMaking = (base: Base, watch?: BaseWatch) => Promise<MadeBase>;

interface Making {
  readonly made: Promise<MadeBase>;
  readonly listeners: Set<(phase: string) => void>;
  /** The latest progress message, for callers that join during the build. */
  phase: string | undefined;
}

/** Creates a {@link BaseMaking}, so that instances launched together share one build and all receive its progress. */
export function baseMaking(
  engine: Engine,
  cloudId: string,
  make: typeof ensureBaseImage = ensureBaseImage,
): BaseMaking {
  const bases = new Map<string, Making>();
  const begin = (base: Base, signal: AbortSignal | undefined): Making => {
    const listeners = new Set<(phase: string) => void>();
    const tell = (phase: string): void => {
      making.phase = phase;
      for (const listener of listeners) listener(phase);
    };
    const made = make(engine, { ...base, cloudId, tell, signal });
    const making: Making = { made, listeners, phase: undefined };
    bases.set(nameOf(base), making);
    made.catch(() => bases.delete(nameOf(base)));
    return making;
  };
  return async (base, { tell, signal } = {}) => {
    const making = bases.get(nameOf(base)) ?? begin(base, signal);
    if (tell === undefined) return making.made;
    if (making.phase !== undefined) tell(making.phase);
    making.listeners.add(tell);
    return making.made.finally(() => making.listeners.delete(tell));
  };
}

function nameOf({ suite, kind }: Base): string {
  return `${suite} ${kind}`;
}
