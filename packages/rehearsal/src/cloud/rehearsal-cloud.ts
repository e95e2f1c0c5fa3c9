import { newClients } from '@moult/aws';
import { type Clients, closeClients } from '@moult/aws/internal';
import { LocalCloud } from '@moult/local-cloud';
import { accessFrom, accessTo, type CloudAccess, type CopySource } from '@moult/operator/internal';
import { type Account, openAccount } from '../account/account.js';
import { imageStore, reportsFolder } from './workspace.js';

/** The cloud to run a rehearsal on, and its settings. */
export interface CloudRequest {
  readonly cloud: 'local' | 'aws';
  readonly latency: 'fast' | 'ec2';
  readonly seed: number;
  readonly region: string;
  /** How far the local cloud's EC2 reads lag behind writes (ms). Overrides the value of the simulated latency profile. */
  readonly staleReadsMs?: number | undefined;
  /** With `--data-from`: the account of the copied environment, and how long (ms) the copy may live. */
  readonly copy?:
    | (Pick<CopySource, 'cloud' | 'stateBucket' | 'stateBucketOwner'> & { readonly lifeMs: number })
    | undefined;
  readonly say: (line: string) => void;
}

/** A cloud for one rehearsal. Disposal stops a local cloud, or deletes the rehearsal's resources from AWS. */
export interface RehearsalCloud extends AsyncDisposable {
  readonly access: CloudAccess;
  readonly clients: Clients;
  /** The local cloud's controls, such as fault injection; null on AWS. */
  readonly local: LocalCloud | null;
  /** The rehearsal's record in the AWS account, used for cleanup. Null for a local cloud, whose resources disappear when it stops. */
  readonly account: Account | null;
}

/** Starts a new local cloud with the shared image store, or connects to AWS with the standard credentials. */
export async function openCloud(request: CloudRequest): Promise<RehearsalCloud> {
  const local = request.cloud === 'local' ? await startLocal(request) : null;
  const access =
    local === null ? (request.copy?.cloud ?? accessFrom(process.env, request.region)) : accessTo(local);
  const clients = newClients(access.client);
  const account = local === null ? await openAccountOrClose(access, clients, request) : null;
  return {
    access,
    clients,
    local,
    account,
    [Symbol.asyncDispose]: async () => {
      try {
        await account?.end();
      } finally {
        closeClients(clients);
        await local?.[Symbol.asyncDispose]();
      }
    },
  };
}

async function openAccountOrClose(
  access: CloudAccess,
  clients: Clients,
  { region, copy, say }: CloudRequest,
): Promise<Account> {
  try {
    const route = {
      access,
      clients,
      region,
      stateBucket: copy?.stateBucket,
      stateBucketOwner: copy?.stateBucketOwner,
      reportsFolder,
      variables: process.env,
      say,
    };
    return await openAccount(route, copy?.lifeMs);
  } catch (error) {
    closeClients(clients);
    throw error;
  }
}

/** Starts a strict local cloud. It creates base images only on first launch, so a rehearsal whose images are already built skips that work. */
async function startLocal({ seed, latency, region, staleReadsMs }: CloudRequest): Promise<LocalCloud> {
  const stale = staleReadsMs === undefined ? {} : { staleReads: { maxMs: staleReadsMs } };
  return LocalCloud.start({
    strict: true,
    seed,
    latency,
    region,
    imageStore,
    baseImage: 'at-launch',
    ...stale,
  });
}
