import { Command, Option } from 'commander';
import type { Config } from './config.js';
import { sources } from './sources.js';

/** The description of each setting, for the help text and the reference. */
export const meanings: Readonly<Record<keyof Config, string>> = {
  environment: 'name of the environment',
  cluster: "name of the cluster in the environment; default: the service's name",
  cloud: 'aws, or local for a local cloud on this machine',
  region: 'AWS region',
  zones: 'three availability zones, separated by commas',
  nodes: 'number of nodes, 3 or 5',
  instanceType: 'EC2 instance type',
  cidr: 'CIDR block of the VPC, /16 to /22; default: a free one',
  subnets: 'three subnets of an existing VPC, separated by commas; default: a new VPC',
  publicAddresses: 'assign public IP addresses to instances in the given subnets',
  reserveAddresses: "add CIDR reservations for the nodes' addresses to the given subnets",
  hostedZone: 'ID of the Route 53 zone for the DNS records of the cluster; none removes them',
  domain: 'DNS name of the cluster in the hosted zone',
  keyPair: 'name of the EC2 key pair',
  identityFile: 'private key of the key pair; default: found in the SSH agent or in ~/.ssh',
  clients:
    "allowed clients: security groups, prefix lists and CIDR blocks, separated by commas; group: only the clients' security group; none: no clients",
  via: 'connect through a bastion (user@host:port) or an EC2 Instance Connect Endpoint (eice-…); default: the route in ~/.ssh/config',
  operatorCidr:
    'CIDR block with SSH access; default: the public address of this machine, or the private address of the --via host; auto restores the default',
  stateBucket: 'S3 bucket for Terraform state, journal and lease',
  stateBucketOwner:
    'ID of the AWS account that must own the state bucket; default: the account of the credentials',
  strategy: 'swap: a new instance boots before the old one stops; replace: afterwards',
  dataVolumeGiB: 'size of a data volume in GiB',
  imageId: 'image to use instead of the newest one; by-name returns to the newest',
  permissionsBoundary:
    "permissions boundary of a new cluster's IAM role (ARN of a policy), if the account requires one",
  expires: 'time after which sweep may remove a new throwaway environment (ISO 8601)',
  settings: 'engine settings that differ from their defaults, as JSON',
};

/**
 * The settings of a defined cluster that flags and environment variables may override. All others come only from its definition, so that a
 * stray variable cannot change the cluster.
 */
export const accessKeys: readonly (keyof Config)[] = [
  'cloud',
  'region',
  'stateBucket',
  'stateBucketOwner',
  'keyPair',
  'identityFile',
  'via',
  'operatorCidr',
  'settings',
];

/** Flags whose value is optional and defaults to `yes`. */
const choices: ReadonlySet<keyof Config> = new Set(['publicAddresses', 'reserveAddresses']);

/** Adds one option for every setting, or for those that are named. */
export function withConfigFlags(
  command: Command,
  keys: readonly (keyof Config)[] = Object.keys(sources) as (keyof Config)[],
): Command {
  for (const key of keys) {
    const { flag, variable } = sources[key];
    const says = `${meanings[key]} (${variable})`;
    const option = choices.has(key)
      ? new Option(`${flag} [yes|no]`, says).preset('yes')
      : new Option(`${flag} <value>`, says);
    command.addOption(option.helpGroup('Settings:'));
  }
  return command;
}

/** Extracts the settings from a command's parsed options, keyed by their names in the configuration file. */
export function configFlags(options: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    (Object.keys(sources) as (keyof Config)[]).flatMap((key) => {
      // Commander derives an option's property name from its flag: `--data-volume-gib` becomes `dataVolumeGib`.
      const name = new Option(`${sources[key].flag} <value>`).attributeName();
      const value = options[name];
      return value === undefined ? [] : [[key, value] as const];
    }),
  );
}

export { findProjectFolder } from './project-folder.js';
