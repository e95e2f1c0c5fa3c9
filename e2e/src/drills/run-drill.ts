import { dirname } from 'node:path';
import { imageStore } from '@moult/laboratory';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';

interface DrillOptions {
  readonly description?: string;
  /** A version that the service's description can build without its publisher's server. */
  readonly version?: string | undefined;
  readonly exitCode?: number;
}

/** Runs the recovery drill on the definition that `init` writes for a service, expects the exit code, and returns the output. */
export async function runDrill(
  service: string,
  { description, version, exitCode = 0 }: DrillOptions = {},
): Promise<string> {
  await using team = await TeamFolder.installPacked();
  team.variables = { ...terraformVariables(), MOULT_HOME: dirname(imageStore), MOULT_VERBOSE: '' };
  if (description !== undefined) await team.write(`${service}.moult.yaml`, description);
  await team.moult(
    version === undefined ? `init ${service}` : `init ${service} --service-version ${version}`,
  );
  const said = await team.moult('rehearse --scenario recovery', exitCode);
  process.stdout.write(`${said}\n`);
  return said;
}

/** The names of the steps that a drill's summary lists as skipped. */
export function listSkipped(said: string): readonly string[] {
  return [...said.matchAll(/^skipped: (.+), because /gm)].map(([, name = '']) => name);
}
