import {
  checkBucketOwner,
  type Clients,
  ensureBucket,
  expectBucketOwner,
  packageCommand,
} from '@moult/aws/internal';
import { shellWord } from '../messages/shell-word.js';
import { CommandFailed } from '@moult/service';
import type { Config } from './settings/config.js';
import type { CloudAccess } from './cloud-access.js';
import { defaultStateBucket } from './default-state-bucket.js';

/** A command's state bucket, and the source of its name. */
export interface StateBucket {
  readonly name: string;
  /** The id of the account that must own it. */
  readonly owner: string;
  /** `given`: from a flag, a variable or the configuration file. `account`: the account's default. */
  readonly from: 'given' | 'account';
  readonly region: string;
  readonly cloud: CloudAccess['kind'];
}

/** Safety rule: the expected owner comes from the settings or the caller's account, and never from the bucket. Pure. */
export function chooseStateBucket(
  { stateBucket, stateBucketOwner, region }: Pick<Config, 'region' | 'stateBucket' | 'stateBucketOwner'>,
  account: string,
  cloud: CloudAccess['kind'],
): StateBucket {
  return {
    name: stateBucket ?? defaultStateBucket(account, region),
    owner: stateBucketOwner ?? account,
    from: stateBucket === undefined ? 'account' : 'given',
    region,
    cloud,
  };
}

/**
 * Checks that the state bucket exists and has the expected owner before it is read, and creates it on a local cloud.
 * @throws {CommandFailed} that names the setup command if the bucket does not exist on AWS, or as {@link verifyBucketOwner} does.
 */
export async function requireBucket({ s3 }: Pick<Clients, 's3'>, bucket: StateBucket): Promise<void> {
  const { name, from, region, cloud } = bucket;
  if ((await verifyBucketOwner({ s3 }, bucket)) === 'exists') return;
  if (cloud === 'local') {
    await ensureBucket(s3, name);
    return;
  }
  const named = from === 'given' ? ` --state-bucket ${shellWord(name)}` : '';
  throw CommandFailed.of(
    'no-state-bucket',
    1,
    `There is no bucket ${name}: this account is not set up in ${region}.`,
    `${packageCommand('infra-setup', process.env)} create --region ${region}${named}`,
  );
}

/**
 * Refuses a bucket of another owner, and makes every later request of the client name the expected one.
 *
 * A forbidden check counts as `exists`, because a caller without permission for HeadBucket may still read objects. Terraform cannot name an
 * owner, but Moult reads its state before it starts Terraform, and that request then fails for another owner's bucket.
 * @throws {CommandFailed} (4)
 */
export async function verifyBucketOwner(
  { s3 }: Pick<Clients, 's3'>,
  { name, owner }: Pick<StateBucket, 'name' | 'owner'>,
): Promise<'exists' | 'missing'> {
  expectBucketOwner(s3, owner);
  const found = await checkBucketOwner(s3, name, owner);
  if (found !== 'foreign') return found === 'missing' ? 'missing' : 'exists';
  throw CommandFailed.of('state-bucket-owner', 4, [
    `The bucket ${name} does not belong to the account ${owner}, so Moult does not use it. Its owner could read and change the state.`,
    'If you have set it up in another account of yours, name that account with stateBucketOwner or --state-bucket-owner. Otherwise create a bucket with another name, with infra-setup create --state-bucket NAME.',
  ]);
}
