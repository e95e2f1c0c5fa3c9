import { mkdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { GetBucketEncryptionCommand } from '@aws-sdk/client-s3';
import { type Clients, findProfile, packageCommand } from '@moult/aws/internal';
import { type AccountSpec, defaultProfile, loadSynthesis } from '@moult/cluster-stack/internal';
import type { CloudAccess } from '../../account/cloud-access.js';
import { readStackState } from '../../provisioned/session/stack-state.js';
import { defaultStateBucket } from '../../account/default-state-bucket.js';
import { verifyBucketOwner } from '../../account/state-bucket.js';
import type { Interrupts } from '../../messages/interrupts.js';
import { shellWord } from '../../messages/shell-word.js';
import { changeLines } from '../../provisioned/stack/change-lines.js';
import { CommandFailed } from '@moult/service';
import { findTerraform } from '../../provisioned/terraform/find-terraform.js';
import { lockedSentence, lockHolderIn } from '../../provisioned/terraform/state-locked.js';
import { Terraform } from '../../provisioned/terraform/terraform.js';
import { keepOutOfGit } from '../../rollout/local-files.js';
import { openClients, readAccountId } from '../../account/open-account.js';
import { addLeftoversRule, readLifecycle } from './leftovers-rule.js';

/** The inputs of the account setup. */
export interface SetupParts {
  readonly cloud: CloudAccess;
  readonly region: string;
  /** The name of the state bucket. Omit for the account's default name. */
  readonly stateBucket?: string;
  /** ARN of the policy that bounds the role of the default instance profile. */
  readonly permissionsBoundary?: string;
  readonly home: string;
  readonly say: (line: string) => void;
  readonly interrupts: Interrupts;
}

/** The result of the account setup. */
export type AccountSetup = Readonly<Record<'account' | 'instanceProfile' | 'region' | 'stateBucket', string>>;

/** https://docs.aws.amazon.com/AmazonS3/latest/userguide/manage-versioning-examples.html */
const newBucketNotice =
  'on AWS, wait 15 minutes before you create a cluster: until versioning has propagated, S3 may report new objects as missing';

/**
 * Creates an account's state bucket and default instance profile. Terraform's state starts in a local folder and moves into the bucket once
 * that exists. If the command is killed in between, the next run imports the bucket.
 */
export async function setUpAccount(parts: SetupParts): Promise<AccountSetup> {
  const { cloud, region, say } = parts;
  if (cloud.notice !== undefined) say(cloud.notice);
  using clients = openClients(cloud);
  const account = await readAccountId(clients, cloud);
  const bucket = parts.stateBucket ?? defaultStateBucket(account, region);
  const exists = (await verifyBucketOwner(clients, { name: bucket, owner: account })) === 'exists';
  const state = exists ? await readStackState(clients.s3, { bucket, key: 'terraform/setup' }) : null;
  const { permissionsBoundary } = parts;
  const bounded = permissionsBoundary === undefined ? {} : { permissionsBoundary };
  const spec = { region, stateBucket: bucket, ...bounded };
  // Looks for an existing IAM role and instance profile to import: IAM is global, so the setup of another region may have created them.
  const global = state === null ? await findExistingRole(clients) : [];
  if (global.length > 0) say(`${defaultProfile} exists, but is not in this Terraform state: importing it`);
  if (exists) {
    if (state === null) say(`${bucket} exists, but is not in the Terraform state: importing it`);
    if (await addLeftoversRule(clients.s3, bucket))
      say(`${bucket}: added a lifecycle rule that removes expired delete markers and unfinished uploads`);
    const adopt =
      state === null ? (['bucket', ...(await listBucketRules(clients, bucket)), ...global] as const) : [];
    await apply({ ...parts, account }, { ...spec, stateIn: 'bucket', adopt }, 'as-it-says');
  } else {
    await apply({ ...parts, account }, { ...spec, stateIn: 'folder', adopt: global }, 'as-it-says');
    await apply({ ...parts, account }, { ...spec, stateIn: 'bucket', adopt: [] }, 'migrate');
  }
  if (state === null) say(newBucketNotice);
  say(`account ${account} is set up in ${region}: state bucket ${bucket}, profile ${defaultProfile}`);
  return { account, region, stateBucket: bucket, instanceProfile: defaultProfile };
}

/** The role and profile that a killed run or another region's setup has created. */
async function findExistingRole({ iam }: Clients): Promise<readonly ('role' | 'profile')[]> {
  const found = await findProfile(iam, defaultProfile);
  return [...(found.role ? (['role'] as const) : []), ...(found.profile ? (['profile'] as const) : [])];
}

/**
 * Lists which of the encryption and lifecycle configurations the bucket already has, so that Terraform imports them. S3 keeps one of each,
 * and the user may have set them.
 */
async function listBucketRules(
  { s3 }: Clients,
  Bucket: string,
): Promise<readonly ('encryption' | 'lifecycle')[]> {
  const isEncrypted = await s3.send(new GetBucketEncryptionCommand({ Bucket })).then(
    () => true,
    (error: unknown) => {
      if (error instanceof Error && error.name === 'ServerSideEncryptionConfigurationNotFoundError')
        return false;
      throw error;
    },
  );
  const hasLifecycle = (await readLifecycle(s3, Bucket)) !== null;
  return [
    ...(isEncrypted ? (['encryption'] as const) : []),
    ...(hasLifecycle ? (['lifecycle'] as const) : []),
  ];
}

async function apply(
  parts: SetupParts & { readonly account: string },
  spec: AccountSpec,
  init: 'as-it-says' | 'migrate',
): Promise<void> {
  const { cloud, say, interrupts, account } = parts;
  const home = resolve(parts.home, 'setup', spec.region);
  await keepOutOfGit(say, parts.home, home);
  await mkdir(home, { recursive: true, mode: 0o700 });
  const { binary, env } = findTerraform(process.env);
  const folder = (await loadSynthesis()).synthesiseAccount(spec, home);
  const terraform = new Terraform({
    binary,
    folder,
    log: join(home, 'terraform.log'),
    env: { ...env, ...cloud.env },
    backend: spec.stateIn === 'bucket' ? cloud.backend : [],
    ...(cloud.kind === 'aws' ? { account } : {}),
    onMessage: () => undefined,
    signals: { leave: interrupts.first, stop: interrupts.second },
  });
  try {
    await (init === 'migrate' ? terraform.migrate() : terraform.init());
    const plan = await terraform.explained(await terraform.plan());
    const stack = spec.stateIn === 'bucket' && spec.adopt.length === 0 ? 'stands' : 'new';
    for (const line of changeLines(plan.changes, stack)) say(line);
    if (plan.changes.length > 0) {
      await interrupts.until('when Terraform has applied its plan', () => terraform.apply(plan));
    }
  } catch (error) {
    const holder = lockHolderIn(error);
    if (holder === undefined) throw error;
    // `setup` does not record which process holds Terraform's state lock, so it cannot prove that the lock is stale. The operator must
    // decide.
    throw CommandFailed.of(
      'state-locked',
      3,
      lockedSentence(holder, { folder, now: new Date() }),
      again(parts),
    );
  }
  // The state is in the bucket now, so the local copy must not be used again.
  if (init === 'migrate') {
    await rm(join(folder, 'setup.tfstate'), { force: true });
    await rm(join(folder, 'setup.tfstate.backup'), { force: true });
  }
}

function again({ region, stateBucket, permissionsBoundary }: SetupParts): string {
  const bucket = stateBucket === undefined ? '' : ` --state-bucket ${shellWord(stateBucket)}`;
  const boundary =
    permissionsBoundary === undefined ? '' : ` --permissions-boundary ${shellWord(permissionsBoundary)}`;
  return `${packageCommand('infra-setup', process.env)} create --region ${region}${bucket}${boundary}`;
}
