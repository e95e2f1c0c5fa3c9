import { readCallerIdentity, type Clients, ensureBucket, thisProcess } from '@moult/aws/internal';
import {
  type CloudAccess,
  defaultStateBucket,
  throwawayName,
  verifyBucketOwner,
} from '@moult/operator/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { tagBuildResources } from './tag-build-resources.js';
import { type AccountParts, removeKilledRuns, removeRun } from './remove-run.js';
import { writeRecord } from './run-record.js';

/** Lifetime of a rehearsal's resources (ms), longer than any rehearsal with both image builds. After it, any host may delete them. */
const usualLifeMs = 4 * 3_600_000;

/** An AWS account, opened for one rehearsal. */
export interface Account {
  readonly stateBucket: string;
  readonly stateBucketOwner: string;
  /** Name of the rehearsal's environment. */
  readonly environment: string;
  /** The time after which any host may delete the rehearsal's resources (ISO 8601). */
  readonly expires: string;
  /** Keeps the environment for inspection until it expires. */
  keep(): Promise<void>;
  /** Deletes the rehearsal's remaining resources, unless the environment is kept. Rejects if any are left over. */
  end(): Promise<void>;
}

/** The credentials, clients and settings for opening an account. */
export interface AccountAccess extends Pick<AccountParts, 'reportsFolder'> {
  readonly access: CloudAccess;
  readonly clients: Clients;
  readonly region: string;
  /** State bucket of the environment whose data is copied. */
  readonly stateBucket?: string | undefined;
  readonly stateBucketOwner?: string | undefined;
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly say: (line: string) => void;
}

/**
 * Resolves the account id and the bucket for rehearsal records: the account's default state bucket, unless another is configured.
 * @throws {CommandFailed} if the credentials are invalid, or the bucket has another owner.
 */
export async function resolveAccountParts({
  access,
  clients,
  region,
  stateBucket: given,
  stateBucketOwner: givenOwner,
  reportsFolder,
  variables,
  say,
}: AccountAccess): Promise<AccountParts & { readonly account: string; readonly stateBucketOwner: string }> {
  const { account } = await readCallerIdentity(clients.sts).catch((error: unknown) => {
    const because = errorMessage(error);
    throw CommandFailed.of(
      'authentication-failed',
      1,
      `AWS authentication failed: ${because}. Refresh the credentials, or omit --cloud aws.`,
      'aws sts get-caller-identity',
    );
  });
  const stateBucket = given ?? variables['MOULT_STATE_BUCKET'] ?? defaultStateBucket(account, region);
  const stateBucketOwner = givenOwner ?? variables['MOULT_STATE_BUCKET_OWNER'] ?? account;
  await verifyBucketOwner(clients, { name: stateBucket, owner: stateBucketOwner });
  // An AWS-compatible test endpoint starts without a bucket. A real account gets one from `moult setup`.
  if (access.kind === 'local') await ensureBucket(clients.s3, stateBucket);
  return { clients, stateBucket, stateBucketOwner, reportsFolder, say, account };
}

/**
 * Starts a rehearsal in an account: cleans up after killed rehearsals, and records this one before it creates any resource. From then on,
 * images built through `clients` carry its tags.
 */
export async function openAccount(route: AccountAccess, lifeMs: number = usualLifeMs): Promise<Account> {
  const parts = await resolveAccountParts(route);
  const { stateBucket, stateBucketOwner } = parts;
  const { s3, ec2Reads } = route.clients;
  await removeKilledRuns(parts);
  const environment = throwawayName();
  const expires = new Date(Date.now() + lifeMs).toISOString();
  await writeRecord(s3, stateBucket, { environment, owner: thisProcess(), expires });
  tagBuildResources(ec2Reads, { environment, expires });
  let isKept = false;
  return {
    stateBucket,
    stateBucketOwner,
    environment,
    expires,
    keep: async () => {
      isKept = true;
      await writeRecord(s3, stateBucket, { environment, owner: null, expires });
    },
    end: async () => {
      if (!isKept) await removeRun(parts, environment);
    },
  };
}
