import type { ImageDefinition, LoadedDefinition } from '@moult/image-builder';
import { expect } from 'vitest';
import { bake, type Testbed } from './testbed.js';

/** Something done to a good image before it is cleaned, and which of its tests is to find it. */
export interface Fault {
  readonly name: string;
  readonly script: string;
  readonly found: string;
  readonly because: string;
}

/** A finished image once more, with one thing done to it before it is cleaned; its own tests decide. */
export function spoiled(loaded: LoadedDefinition, name: string, script: string): LoadedDefinition {
  const good = loaded.definition;
  const definition: ImageDefinition = {
    ...good,
    name: 'spoiled',
    version: name,
    base: { name: `${good.name}-${good.version}-*`, owners: ['self'] },
    // Its files stay in the definition, for the builder's own tests of them: they are placed again before the script runs.
    provision: [{ script: 'spoil.sh', deadlineSeconds: 60 }],
  };
  return { definition, contents: new Map([...loaded.contents, ['spoil.sh', Buffer.from(script)]]) };
}

/** Builds it, and expects one sentence that names the test, what it found and the log. The good image is on the testbed already. */
export async function expectRefusal(testbed: Testbed, loaded: LoadedDefinition, fault: Fault): Promise<void> {
  const { name, script, found, because } = fault;
  const building = bake(testbed, spoiled(loaded, name, script), { mode: 'test' });
  await expect(building).rejects.toMatchObject({ kind: 'image-test' });
  await expect(building).rejects.toThrow(`"${found}"`);
  await expect(building).rejects.toThrow(because);
  await expect(building).rejects.toThrow(/\.log\b/);
}
