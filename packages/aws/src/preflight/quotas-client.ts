import type { EC2Client } from '@aws-sdk/client-ec2';
import { ServiceQuotasClient } from '@aws-sdk/client-service-quotas';

/** A Service Quotas client with the credentials, region and request handler of an EC2 client. */
export function quotasBeside({ config }: EC2Client): ServiceQuotasClient {
  const { region, credentials, requestHandler } = config;
  return new ServiceQuotasClient({ region, credentials, requestHandler });
}
