import { expect, test } from 'vitest';
import { sha256 } from '../definition/contents.js';
import { scriptCommand } from './script-command.js';
import { builderRecipe, cleanScript, residueScript, wholeCleanScript, wipeScript } from './clean-script.js';

// If the digest omitted these scripts, a build would reuse an image that an older builder had cleaned differently.
test('the digest covers the exact bytes of the cleaning script and the script runner', () => {
  const running = scriptCommand(Buffer.from('#!/bin/bash -e'), 'script');
  expect(builderRecipe).toBe(sha256(`${wholeCleanScript}\n${running}`));
  for (const part of [cleanScript, residueScript(), wipeScript]) expect(wholeCleanScript).toContain(part);
});
