import { quoted, type UploadedFile } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import type { Watch } from '../build/events.js';
import type { BuildLog } from '../build/log.js';
import { runStep } from '../build/step.js';
import type { Script } from '../definition/definition.js';
import type { LoadedDefinition } from '../definition/load.js';
import { lastLine } from '../machine/last-line.js';
import { describeEnd, succeeded, type Machine, type RunOutcome } from '../machine/machine.js';
import type { ObtainedSource } from '../sources/obtain.js';
import { removeArchiveFallback } from './archive-fallback.js';
import { installUpdates } from './install-updates.js';
import { scriptCommand } from './script-command.js';
import { workDir } from './work-dir.js';

/** The inputs of provisioning, other than the machine. */
export interface Provisioning {
  readonly loaded: LoadedDefinition;
  readonly sources: readonly ObtainedSource[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly watch: Watch;
  readonly log: BuildLog;
  readonly signal?: AbortSignal | undefined;
}

/** The mode and owner of temporary build files, which only root may read. */
export const rootOnly = { mode: 0o600, owner: 'root:root' };

/** Creates the environment file for scripts, with the image's name, parameters, sources and secrets, and any variables in `more`. */
export function environmentFile(
  work: Provisioning,
  more: readonly (readonly [name: string, value: string])[] = [],
): UploadedFile {
  const variables = [...more, ...variablesOf(work)];
  const lines = variables.map(([name, value]) => `${name}=${quoted(value)}\n`);
  return { ...rootOnly, path: `${workDir}/environment`, content: Buffer.from(lines.join('')) };
}

/** Returns the definition's scripts as files to upload, at the paths where {@link runScript} expects them. */
export function scriptFiles({ loaded }: Provisioning, scripts: readonly Script[]): readonly UploadedFile[] {
  return scripts.map(({ script }) => ({
    ...rootOnly,
    path: scriptPath(script),
    content: contentOf(loaded, script),
  }));
}

function scriptPath(script: string): string {
  return `${workDir}/scripts/${script.replaceAll(/[^A-Za-z0-9.-]/g, '_')}`;
}

/** Installs the base image's updates if the definition asks for it. Then runs its scripts in their order, each a step of its own. */
export async function provision(machine: Machine, work: Provisioning): Promise<void> {
  const { name, version, installsUpdates, provision: scripts } = work.loaded.definition;
  if (installsUpdates === true) await installUpdates(machine, work);
  for (const [index, script] of scripts.entries()) {
    await runStep(work, `provision ${script.script}`, async () => {
      const outcome = await runScript(machine, work, script);
      if (succeeded(outcome)) return;
      const origin = work.loaded.origin ?? `image.ts of ${name} ${version}: provision[${index}]`;
      throw new BuildRefused(
        'provisioning',
        `${origin}: ${script.script} ${describeEnd(outcome.ended)}; last output: ${lastLine(outcome.tail)} (log: ${work.log.path}).`,
      );
    });
  }
  await removeArchiveFallback(machine, work);
}

/** Runs an uploaded script as root with the build's environment. Its output is streamed and logged. */
export async function runScript(
  machine: Machine,
  work: Provisioning,
  { script, deadlineSeconds }: Script,
): Promise<RunOutcome> {
  const command = scriptCommand(contentOf(work.loaded, script), scriptPath(script));
  return machine.run(`set -a; . ${workDir}/environment; set +a; ${command}`, {
    deadlineSeconds,
    signal: work.signal,
    onOutput: (text) => {
      work.log.write(text);
      work.watch({ kind: 'output', step: script, text });
    },
  });
}

function variablesOf({ loaded, sources, environment }: Provisioning): readonly [string, string][] {
  const { definition } = loaded;
  return [
    ['MOULT_IMAGE', definition.name],
    ['MOULT_VERSION', definition.version],
    ...Object.entries(definition.parameters).map(([name, value]): [string, string] => [
      `MOULT_PARAMETER_${name}`,
      value,
    ]),
    ...sources.flatMap(({ name, variant }): [string, string][] => {
      const prefix = `MOULT_SOURCE_${name.toUpperCase().replaceAll('-', '_')}`;
      return [
        [`${prefix}_FILE`, `${workDir}/sources/${name}`],
        [`${prefix}_KIND`, variant.kind],
        [`${prefix}_VERSION`, variant.version],
      ];
    }),
    ...definition.secrets.map((name): [string, string] => [
      name,
      secretValue(definition.name, name, environment),
    ]),
  ];
}

function secretValue(image: string, name: string, environment: Provisioning['environment']): string {
  const value = environment[name];
  if (value !== undefined) return value;
  throw new BuildRefused(
    'definition',
    `image.ts of ${image}: secrets: the environment of the build has no variable ${name}.`,
  );
}

/** The bytes of a file or script that a definition names. */
export function contentOf({ contents }: LoadedDefinition, path: string): Buffer {
  const content = contents.get(path);
  if (content === undefined) throw new Error(`${path} was not read with the definition`);
  return content;
}
