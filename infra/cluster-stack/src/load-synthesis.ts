import type * as Synthesis from './synthesise.js';

/** Loads the functions that write Terraform configurations. Most commands need none, and loading cdktf slows their start. */
export function loadSynthesis(): Promise<typeof Synthesis> {
  return import('./synthesise.js');
}
