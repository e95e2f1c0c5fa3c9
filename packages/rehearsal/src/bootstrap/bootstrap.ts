import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { parseEnv } from 'node:util';
import { probeChromium } from './chromium.js';
import { probeDocker } from './docker.js';
import { probeMoto } from './moto.js';
import { probeAwsCli, probeBoto3 } from './outside-clients.js';
import type { Machine, Probe } from './probe.js';
import { probeProvider } from './provider.js';
import { environmentFile } from './render.js';
import { probeInotifyLimit } from './room.js';
import { type Prober, type Settlement, settleAll } from './settle.js';
import { probeSystemTools, probeTestTools } from './system-packages.js';
import { probeTerraform } from './terraform.js';

/** The work that a host is prepared for. Every purpose but `aws` starts a local cloud. */
export type Purpose = 'aws' | 'local-cloud' | 'rehearsal' | 'tests';

const terraform = [probeTerraform, probeProvider];
const machines = [
  probeSystemTools,
  probeDocker,
  probeInotifyLimit('/proc/sys/fs/inotify/max_user_instances'),
];

/** The prerequisites of each purpose, in installation order. */
const probers: Readonly<Record<Purpose, readonly Prober[]>> = {
  aws: terraform,
  'local-cloud': [probeToolsIfInstallable, probeDocker, probeMoto],
  rehearsal: [...machines, probeMoto, ...terraform],
  tests: [
    ...machines,
    (machine) => probeMoto(machine, { needsPython: true }),
    ...terraform,
    probeTestTools,
    probeChromium,
    probeAwsCli,
    probeBoto3,
  ],
};

/**
 * Finds or installs the prerequisites of a purpose. Their variables are set in `machine.env` for this command, and saved in `foundFile`
 * for later ones. A variable that the user has set takes precedence.
 */
export async function bootstrap(
  machine: Machine,
  purpose: Purpose,
  { foundFile, say }: { readonly foundFile: string; readonly say: (text: string) => void },
): Promise<Settlement> {
  const saved = parseEnv(await readFile(foundFile, 'utf8').catch(() => '')) as Record<string, string>;
  // The `moult` command and Nx load the saved variables. These may be stale, and must not pass for the user's choice.
  const chosen = Object.fromEntries(
    Object.entries(machine.env).filter(([name, value]) => value !== saved[name]),
  );
  const result = await settleAll({ ...machine, env: chosen }, probers[purpose], say);
  if (result.kind === 'refused') return result;
  const found = result.settled.filter((one) => one.kind === 'found');
  for (const [path, text] of found.flatMap(({ files = {} }) => Object.entries(files)))
    await writeAtomically(path, text);
  const detected = Object.fromEntries(found.flatMap(({ environment = {} }) => Object.entries(environment)));
  await writeAtomically(foundFile, environmentFile({ ...saved, ...detected }));
  Object.assign(machine.env, detected);
  return result;
}

/** A local cloud alone can do without some tools: it may take its base image from a registry. `doctor` says which are needed. */
async function probeToolsIfInstallable(machine: Machine): Promise<Probe> {
  const probe = await probeSystemTools(machine);
  return probe.kind === 'missing' ? { kind: 'optional', name: probe.name, without: probe.reason } : probe;
}

async function writeAtomically(file: string, text: string): Promise<void> {
  if ((await readFile(file, 'utf8').catch(() => undefined)) === text) return;
  const partial = `${file}.part-${String(process.pid)}`;
  await mkdir(dirname(file), { recursive: true });
  await writeFile(partial, text);
  await rename(partial, file);
}
