import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { named } from '../../testing/aws-clients.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { describeCluster } from './finish-creation.js';

const withStatus = (Value: string) => ({ Images: [{ Tags: [{ Key: 'moult:status', Value }] }] });

test.each([
  ['no longer exists', {}],
  ['is revoked', withStatus('revoked')],
  ['could not be checked', named('UnauthorizedOperation', 'denied')],
  [null, withStatus('tested')],
])('status warns about the image that a repair would need: %s', async (warning, DescribeImagesCommand) => {
  const DescribeInstancesCommand = { Reservations: [{ Instances: instances }] };
  const { session } = recordedSession({ DescribeImagesCommand, DescribeInstancesCommand });
  const { ports } = new Scenario({ seed: 1, nodes: 3, running: 'nothing' }).hands();
  const { warnings = [] } = await describeCluster(session, description, { observationPorts: ports });
  expect(warnings.filter((one) => one.startsWith('The image'))).toEqual(
    warning === null ? [] : [expect.stringContaining(warning)],
  );
});
