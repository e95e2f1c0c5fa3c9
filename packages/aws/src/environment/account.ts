import { GetCallerIdentityCommand, type STSClient } from '@aws-sdk/client-sts';

/** The account and principal of the credentials in use. */
export interface CallerIdentity {
  /** The twelve-digit account id. */
  readonly account: string;
  readonly arn: string;
}

/** Calls STS GetCallerIdentity. Commands do this first, so that bad credentials are reported before anything is changed. */
export async function readCallerIdentity(sts: STSClient): Promise<CallerIdentity> {
  const { Account: account = '', Arn: arn = '' } = await sts.send(new GetCallerIdentityCommand({}));
  return { account, arn };
}
