import { CommandFailed } from '@moult/service';
import { prepareHost } from '../bootstrap/prepare-host.js';
import { nodeArgumentsFor } from '../cloud/workspace.js';
import { type Invoked, namesAdoptedCluster } from '../own/own-rehearsal.js';
import { type RehearsalRequest, rehearseAs } from '../request/request.js';

/**
 * Finds or installs the prerequisites of a rehearsal. Returns an exit code if the rehearsal has already run, under sudo.
 * @throws {CommandFailed} if the host cannot run it.
 */
export async function prepareRehearsal(
  request: RehearsalRequest,
  invoked: Invoked,
): Promise<number | undefined> {
  // These need only the AWS API.
  if (request.cleanUp || (await namesAdoptedCluster(request, invoked))) return undefined;
  const { args, given: flags, variables } = invoked;
  const result = await prepareHost({
    purpose: request.cloud === 'aws' ? 'aws' : 'rehearsal',
    command: rehearseAs(variables),
    args,
    program: [nodeArgumentsFor('packages/rehearsal/src/rehearse/main').file],
    outputs: flags.record === undefined ? [] : [flags.record],
    verbose: request.verbose === true && !request.quiet,
  });
  if (result.kind === 'ready') return undefined;
  if (result.kind === 'repeated') return result.exitCode;
  const problems = result.missing.map(({ name, reason }) => `${name}: ${reason}`);
  const steps = result.missing.map(({ next }) => next);
  throw CommandFailed.of('prerequisite-missing', 1, problems.join(' '), steps.join('; '));
}
