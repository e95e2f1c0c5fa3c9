import type { ImageDefinition, LoadedDefinition } from '@moult/image-builder/internal';
import { expect } from 'vitest';
import { bake, type Testbed } from './testbed.js';

/** A script that breaks a good image before the cleanup step, with the image test that must detect it and the expected message. */
export interface Fault {
  readonly name: string;
  readonly script: string;
  readonly found: string;
  readonly because: string;
}

/** A definition that rebuilds a finished image with one extra script, and runs the same image tests. */
export function spoiled(loaded: LoadedDefinition, name: string, script: string): LoadedDefinition {
  const good = loaded.definition;
  const definition: ImageDefinition = {
    ...good,
    name: 'spoiled',
    version: name,
    base: { name: `${good.name}-${good.version}-*`, owners: ['self'] },
    // Replace only the provisioning scripts. The definition's `files` stay, because the builder tests them; it installs them again before
    // `spoil.sh` runs.
    provision: [{ script: 'spoil.sh', deadlineSeconds: 60 }],
  };
  return { definition, contents: new Map([...loaded.contents, ['spoil.sh', Buffer.from(script)]]) };
}

/** Builds the faulty image and expects an error that names the test, the finding and the log. The good image must already exist. */
export async function expectRefusal(testbed: Testbed, loaded: LoadedDefinition, fault: Fault): Promise<void> {
  const { name, script, found, because } = fault;
  const building = bake(testbed, spoiled(loaded, name, script), { mode: 'test' });
  await expect(building).rejects.toMatchObject({ kind: 'image-test' });
  await expect(building).rejects.toThrow(`"${found}"`);
  await expect(building).rejects.toThrow(because);
  await expect(building).rejects.toThrow(/\.log\b/);
}
