import { type SshTarget, userSshRoute, variable } from '@moult/aws/internal';
import type { BuildSettings } from '../build/settings.js';
import { childEnvironment } from '../child-environment.js';

/**
 * Returns the route to a build instance from the user's SSH configuration. A local cloud's instances are always reached directly: their
 * addresses may also exist in a corporate network, so the connection must never use a bastion.
 */
export function overBastion({
  ec2,
  environment,
}: Pick<BuildSettings, 'ec2' | 'environment'>): Pick<SshTarget, 'through'> {
  const hasCustomEndpoint = [environment, process.env].some(
    (one) => variable(one, 'AWS_ENDPOINT_URL') !== undefined,
  );
  if (hasCustomEndpoint || ec2.config.endpoint !== undefined) return {};
  return { through: userSshRoute(childEnvironment('ssh', environment)) };
}
