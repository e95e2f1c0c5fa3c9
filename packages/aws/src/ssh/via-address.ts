import { lookup } from 'node:dns/promises';
import {
  DescribeInstanceConnectEndpointsCommand,
  type EC2Client,
  paginateDescribeInstances,
  paginateDescribeNetworkInterfaces,
} from '@aws-sdk/client-ec2';
import type { Environment } from '../network/variables.js';
import { findEgressAddress } from './egress-address.js';
import { resolveHostName } from './user-ssh-route.js';
import type { Via } from './via.js';

/** Matches the private IPv4 ranges of RFC 1918. */
const privateBlocks = /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.)/;

/** The dependencies of {@link findViaAddress}. */
export interface ViaRequest {
  readonly ec2: EC2Client;
  /** The environment for `ssh`, whose configuration may define the bastion as an alias. */
  readonly environment: Environment;
}

/**
 * The IPv4 source address that instances see for SSH through a bastion or endpoint. Rejects with an Error that explains why the user must
 * supply it.
 */
export async function findViaAddress(via: Via, asked: ViaRequest): Promise<string> {
  return via.kind === 'endpoint' ? findEndpointAddress(via.id, asked) : findBastionAddress(via.jump, asked);
}

async function findBastionAddress(jump: string, { ec2, environment }: ViaRequest): Promise<string> {
  const host = await resolveHostName(environment, jump.split(',').at(-1) ?? '');
  const { address } = await lookup(host, { family: 4 }).catch(() => {
    throw new Error(`the address of the bastion ${host} is unknown`);
  });
  // A bastion that is reached at a private address connects from that same address.
  if (privateBlocks.test(address)) return address;
  const Filters = [{ Name: 'ip-address', Values: [address] }];
  for await (const { Reservations = [] } of paginateDescribeInstances({ client: ec2 }, { Filters })) {
    const [found] = Reservations.flatMap(({ Instances = [] }) => Instances);
    if (found?.PrivateIpAddress !== undefined) return found.PrivateIpAddress;
  }
  throw new Error(`no instance of this account and region has the address ${address} of the bastion ${host}`);
}

async function findEndpointAddress(id: string, { ec2, environment }: ViaRequest): Promise<string> {
  const question = new DescribeInstanceConnectEndpointsCommand({ InstanceConnectEndpointIds: [id] });
  const { InstanceConnectEndpoints: [endpoint] = [] } = await ec2.send(question);
  if (endpoint === undefined) throw new Error(`there is no endpoint ${id} in this region`);
  if (endpoint.PreserveClientIp === true) return findEgressAddress(environment);
  const { NetworkInterfaceIds = [] } = endpoint;
  for await (const { NetworkInterfaces = [] } of paginateDescribeNetworkInterfaces(
    { client: ec2 },
    { NetworkInterfaceIds },
  )) {
    const [found] = NetworkInterfaces;
    if (found?.PrivateIpAddress !== undefined) return found.PrivateIpAddress;
  }
  throw new Error(`the endpoint ${id} has no address`);
}
