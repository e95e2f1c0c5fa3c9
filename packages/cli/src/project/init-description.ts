import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { variable } from '@moult/aws/internal';
import { descriptionsIn, locateSkeleton, shippedDescriptions } from '@moult/described-service/internal/files';
import { CommandFailed } from '@moult/service';
import { builtInServices } from '../built-in.js';
import { say, recordResult, sayOutcome } from '../output/say.js';
import { describeStep } from '@moult/service/internal';

/** Runs `moult service init`: writes `NAME.moult.yaml` into a folder, unless that service has a description there. */
export async function initDescription(
  given: string,
  folder: string,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  const name = given.toLowerCase().replace(/\.moult\.ya?ml$/, '');
  const refusal = findRefusal(name, folder);
  if (refusal !== null) throw CommandFailed.ofInput(refusal);
  const file = `${name}.moult.yaml`;
  const skeleton = await readFile(locateSkeleton(), 'utf8');
  await writeFile(join(folder, file), skeleton.replaceAll('SERVICE_NAME', name), { flag: 'wx' });
  say(`wrote ${file}; replace its example values`);
  recordResult({ files: [file] });
  const moult = variable(environment, 'MOULT_COMMAND') ?? 'npx moult';
  sayOutcome({ lines: [], next: describeStep(`${moult} service check ${name}`) });
}

function findRefusal(name: string, folder: string): string | null {
  // The name is also that of a Linux user and of a systemd unit.
  if (!/^[a-z][a-z0-9-]{0,31}$/.test(name))
    return "A service's name has up to 32 letters, digits and dashes, and begins with a letter.";
  if (builtInServices.some((one) => one.name === name))
    return `A description named ${name} would replace the built-in service. Choose another name.`;
  if (shippedDescriptions().some((one) => one.name === name))
    return `Moult ships a description of ${name}. To edit a copy: moult service print ${name} > ${name}.moult.yaml`;
  const existing = descriptionsIn(folder).find((one) => one.name === name);
  return existing === undefined ? null : `${basename(existing.path)} already exists. Nothing was written.`;
}
