import { DetachVolumeCommand } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { scriptedEc2, type Scripted } from '../testing/scripted-ec2.js';
import { failureOf, type Failure } from './failure-of.js';
import { fenced, LeaseEnded } from './fence.js';

const call = { notAfter: 1_000 };
const detach = (): DetachVolumeCommand => new DetachVolumeCommand({ VolumeId: 'vol-1', InstanceId: 'i-1' });

async function failure(answer: Scripted): Promise<Failure> {
  const { ec2 } = scriptedEc2({ DetachVolume: [answer] });
  const error: unknown = await ec2.send(detach()).then(
    () => new Error('it went through'),
    (reason: unknown) => reason,
  );
  return failureOf(error);
}

test.each([
  ['RequestLimitExceeded', 503],
  ['InsufficientInstanceCapacity', 500],
  ['VcpuLimitExceeded', 400],
  ['IncorrectState', 400],
  ['VolumeInUse', 400],
  ['InvalidInstanceID.NotFound', 400],
  // EC2 may briefly report a resource as not found after Terraform or the previous call has created it.
  ['InvalidLaunchTemplateId.NotFound', 400],
  ['InvalidLaunchTemplateId.VersionNotFound', 400],
  ['InvalidSubnetID.NotFound', 400],
  ['InvalidGroup.NotFound', 400],
  ['InvalidKeyPair.NotFound', 400],
  ['InvalidAMIID.NotFound', 400],
])('%s is a transient failure', async (code, status) => {
  expect(await failure({ code, status })).toMatchObject({ kind: 'again' });
});

test.each([
  'IdempotentParameterMismatch',
  'InvalidVolume.ZoneMismatch',
  'InvalidAMIID.Malformed',
  'OperationNotPermitted',
])('%s is a permanent failure', async (code) => {
  expect(await failure({ code })).toEqual({ kind: 'refused', because: `${code}: scripted` });
});

test('an unknown instance profile is transient; any other invalid value is permanent', () => {
  const invalid = (message: string): Failure =>
    failureOf(
      Object.assign(new Error(message), {
        name: 'InvalidParameterValue',
        $metadata: { httpStatusCode: 400 },
      }),
    );
  const value = 'Value (dev-consul) for parameter iamInstanceProfile.name is invalid.';
  expect(invalid(`${value} Invalid IAM Instance Profile name`)).toMatchObject({ kind: 'again' });
  expect(invalid('Value (t9.tiny) for parameter instanceType is invalid.')).toMatchObject({
    kind: 'refused',
  });
});

test.each([
  ['ExpiredToken', 'Renew the credentials, then resume.'],
  ['AuthFailure', 'Renew the credentials, then resume.'],
  ['UnauthorizedOperation', 'Allow the action for these credentials, then resume.'],
  // EC2's error for expired session credentials.
  ['RequestExpired', 'Renew the credentials; if they are fresh, set the clock of this machine.'],
  ['RequestTimeTooSkewed', 'Set the clock of this machine, then resume.'],
  ['PendingVerification', 'AWS must unlock the account for this, then resume.'],
])('%s is refused with advice', async (code, cure) => {
  const refused = await failure({ code, status: 403 });
  expect(refused.kind).toBe('refused');
  expect(refused.because).toContain(cure);
});

test('a server error leaves the outcome unknown', async () => {
  expect(await failure({ code: 'InternalError', status: 500 })).toMatchObject({ kind: 'unknown' });
});

test('a connection that breaks after the call was sent leaves the outcome unknown', async () => {
  const reset = Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' });
  expect(await failure(reset)).toEqual({ kind: 'unknown', because: 'Error: read ECONNRESET' });
});

test('a timeout leaves the outcome unknown', async () => {
  const late = Object.assign(new Error('no answer within 6000 ms'), { name: 'TimeoutError' });
  expect(await failure(late)).toMatchObject({ kind: 'unknown' });
});

test('a failure to connect had no effect', async () => {
  const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
  expect(await failure(refused)).toMatchObject({ kind: 'again' });
});

test('a call is not sent once the lease has expired', async () => {
  const { ec2, calls } = scriptedEc2({ DetachVolume: [''] });
  const late = ec2.send(fenced(detach(), call, () => call.notAfter));
  await expect(late).rejects.toBeInstanceOf(LeaseEnded);
  expect(calls).toHaveLength(0);
  expect(failureOf(await late.catch((error: unknown) => error))).toMatchObject({ kind: 'again' });
});

test('a runner that is suspended while fetching credentials does not send when it wakes up', async () => {
  let now = 0;
  const { ec2, calls } = scriptedEc2({ DetachVolume: [''] });
  ec2.config.credentials = () => {
    now = call.notAfter + 1;
    return Promise.resolve({ accessKeyId: 'test', secretAccessKey: 'test' });
  };
  await expect(ec2.send(fenced(detach(), call, () => now))).rejects.toBeInstanceOf(LeaseEnded);
  expect(calls).toHaveLength(0);
});

test('a call that was sent once and fenced at its second attempt has an unknown outcome', () => {
  expect(failureOf(new LeaseEnded('yes'))).toMatchObject({ kind: 'unknown' });
});

test('a thrown value that is not an Error leaves the outcome unknown', () => {
  expect(failureOf('a string')).toEqual({ kind: 'unknown', because: 'a string' });
});
