import { omit } from '../model/omit.js';
import type { XmlNode } from '../protocol/answer.js';
import type { Ec2Request } from './ec2.js';

/** The token that leads from the empty page to the listing's real first page. */
export const firstPageToken = 'after-the-empty-page';

/** The element that holds the results, for each listing of EC2 that gets an empty page. */
const resultElements: Readonly<Record<string, string>> = {
  DescribeImages: 'imagesSet',
  DescribeInstances: 'reservationSet',
  DescribeInstanceTypeOfferings: 'instanceTypeOfferingSet',
  DescribeInstanceTypes: 'instanceTypeSet',
  DescribeInternetGateways: 'internetGatewaySet',
  DescribeNetworkAcls: 'networkAclSet',
  DescribeNetworkInterfaces: 'networkInterfaceSet',
  DescribeReplaceRootVolumeTasks: 'replaceRootVolumeTaskSet',
  DescribeRouteTables: 'routeTableSet',
  DescribeSecurityGroupRules: 'securityGroupRuleSet',
  DescribeSecurityGroups: 'securityGroupInfo',
  DescribeSnapshots: 'snapshotSet',
  DescribeSubnets: 'subnetSet',
  DescribeTags: 'tagSet',
  DescribeVolumes: 'volumeSet',
  DescribeVolumesModifications: 'volumeModificationSet',
  DescribeVolumeStatus: 'volumeStatusSet',
  DescribeVpcs: 'vpcSet',
};

/**
 * Returns an empty page if the request begins a filtered listing. EC2 filters a page after reading it, so a page can be empty and still
 * have a next token, even without MaxResults: https://github.com/boto/boto3/issues/2888. Lookups by id are not paged.
 */
export function emptyPageFor({ action, params }: Ec2Request): XmlNode | undefined {
  const element = resultElements[action];
  const names = Object.keys(params);
  const isExempt = names.some((name) => /Ids?$|^NextToken$|^DryRun$/.test(name) && params[name] !== '');
  return element === undefined || isExempt || !names.includes('Filter')
    ? undefined
    : { [element]: {}, nextToken: firstPageToken };
}

/** Returns a request without the token of the empty page. moto ignores that token by itself. */
export function afterEmptyPage(request: Ec2Request): Ec2Request {
  const { params } = request;
  return params['NextToken'] === firstPageToken ? { ...request, params: omit(params, 'NextToken') } : request;
}
