import { commandEnvironment, variable } from '@moult/aws/internal';
import { boundarySchema } from '@moult/cluster-stack/internal';
import { setUpAccount, accessFrom } from '@moult/operator/internal';
import { CommandFailed } from '@moult/service';
import { cleanValue } from '@moult/service/internal';
import { onSignals } from '../output/process-frontend.js';
import { say, recordResult } from '../output/say.js';

/** The options of `infra-setup create`, as Commander parses them. */
export interface SetupOptions {
  readonly region?: string;
  readonly stateBucket?: string;
  readonly permissionsBoundary?: string;
}

/** Runs `infra-setup create`. */
export async function runSetupCommand(options: SetupOptions, given: NodeJS.ProcessEnv): Promise<void> {
  const environment = commandEnvironment(given);
  const [region, stateBucket, boundary] = [
    options.region,
    options.stateBucket,
    options.permissionsBoundary,
  ].map((value) => cleanValue(value ?? '') || undefined);
  if (region === undefined) throw CommandFailed.ofInput('region is not set: give --region or AWS_REGION.');
  using interrupts = onSignals(say);
  const setup = await setUpAccount({
    cloud: accessFrom(environment, region),
    region,
    ...(stateBucket === undefined ? {} : { stateBucket }),
    ...(boundary === undefined ? {} : { permissionsBoundary: boundaryOf(boundary) }),
    home: variable(environment, 'MOULT_HOME') ?? '.moult',
    say,
    interrupts,
  });
  recordResult(setup);
}

function boundaryOf(text: string): string {
  const { success, error } = boundarySchema.safeParse(text);
  if (success) return text;
  throw CommandFailed.ofInput(
    `--permissions-boundary or MOULT_PERMISSIONS_BOUNDARY: ${error.issues[0]?.message ?? text}.`,
  );
}
