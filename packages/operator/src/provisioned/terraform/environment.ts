import { childEnvironment } from '../../account/child-environment.js';
import type { TerraformSettings } from './settings.js';

/** The environment variables of Terraform and its providers. */
export function buildEnvironment({ inherited, env }: TerraformSettings): Readonly<Record<string, string>> {
  return {
    // Terraform starts the AWS provider three times for a plan, and each start is mostly Go's garbage collection. With rarer
    // collections a plan takes a third less processor time, and 150 MB more memory. `MOULT_PASS_VARIABLES=GOGC` overrides it.
    GOGC: '400',
    ...childEnvironment('terraform', inherited ?? process.env),
    TF_IN_AUTOMATION: '1',
    CHECKPOINT_DISABLE: '1',
    // Without these, the provider writes thousands of trace lines, which Terraform parses and discards.
    TF_LOG_SDK: 'off',
    TF_LOG_PROVIDER_AWS: 'off',
    // Overrides a workspace selected in the folder: Moult reads the default workspace's state.
    TF_WORKSPACE: 'default',
    ...env,
  };
}
