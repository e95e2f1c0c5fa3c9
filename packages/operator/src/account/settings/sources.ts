import type { Config } from './config.js';
import type { CommandHints } from '../../messages/command-hints.js';

/** Where each value may come from: `--flag`, environment variable, key of `moult.config.ts`. */
export const sources: Readonly<Record<keyof Config, { readonly flag: string; readonly variable: string }>> = {
  environment: { flag: '--environment', variable: 'ENV' },
  cluster: { flag: '--cluster', variable: 'MOULT_CLUSTER' },
  cloud: { flag: '--cloud', variable: 'MOULT_CLOUD' },
  region: { flag: '--region', variable: 'AWS_REGION' },
  zones: { flag: '--zones', variable: 'MOULT_ZONES' },
  nodes: { flag: '--nodes', variable: 'MOULT_NODES' },
  instanceType: { flag: '--instance-type', variable: 'MOULT_INSTANCE_TYPE' },
  cidr: { flag: '--cidr', variable: 'MOULT_CIDR' },
  subnets: { flag: '--subnets', variable: 'MOULT_SUBNETS' },
  publicAddresses: { flag: '--public-addresses', variable: 'MOULT_PUBLIC_ADDRESSES' },
  reserveAddresses: { flag: '--reserve-addresses', variable: 'MOULT_RESERVE_ADDRESSES' },
  hostedZone: { flag: '--hosted-zone', variable: 'MOULT_HOSTED_ZONE' },
  domain: { flag: '--domain', variable: 'MOULT_DOMAIN' },
  keyPair: { flag: '--key-pair', variable: 'MOULT_KEY_PAIR' },
  identityFile: { flag: '--identity-file', variable: 'MOULT_IDENTITY_FILE' },
  via: { flag: '--via', variable: 'MOULT_VIA' },
  operatorCidr: { flag: '--operator-cidr', variable: 'MOULT_OPERATOR_CIDR' },
  clients: { flag: '--clients', variable: 'MOULT_CLIENTS' },
  stateBucket: { flag: '--state-bucket', variable: 'MOULT_STATE_BUCKET' },
  stateBucketOwner: { flag: '--state-bucket-owner', variable: 'MOULT_STATE_BUCKET_OWNER' },
  strategy: { flag: '--strategy', variable: 'MOULT_STRATEGY' },
  dataVolumeGiB: { flag: '--data-volume-gib', variable: 'MOULT_DATA_VOLUME_GIB' },
  imageId: { flag: '--image-id', variable: 'MOULT_IMAGE_ID' },
  permissionsBoundary: { flag: '--permissions-boundary', variable: 'MOULT_PERMISSIONS_BOUNDARY' },
  expires: { flag: '--expires', variable: 'MOULT_EXPIRES' },
  settings: { flag: '--settings', variable: 'MOULT_SETTINGS' },
};

/** The flag and variable of a setting, for messages: `--cidr or MOULT_CIDR`. */
export function nameFlagAndVariable(key: keyof Config): string {
  return `${sources[key].flag} or ${sources[key].variable}`;
}

/** Names a setting as the user writes it: `--cidr` for a release, `"network.cidr"` for a defined cluster. Pure. */
export function nameSetting(key: keyof Config, hints?: Pick<CommandHints, 'setting'>): string {
  return hints?.setting?.(key) ?? sources[key].flag;
}
