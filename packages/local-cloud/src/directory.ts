import type { GroupRef, Placement, ProfileRef } from './model/instance.js';
import type { ParamNode } from './protocol/query.js';

/** The properties of a subnet that a launch needs. */
export interface Subnet {
  readonly placement: Placement;
  readonly mapsPublicIps: boolean;
}

/** A network interface that belongs to no instance. */
export interface FreeInterface {
  readonly id: string;
  /** The private addresses, with the primary one first. */
  readonly addresses: readonly string[];
}

/** Looks up VPCs, subnets and security groups in moto. Unknown ids throw EC2's error. */
export interface NetworkDirectory {
  subnet(subnetId: string): Promise<Subnet>;
  /** The default subnet of a zone, or of the first zone that has one. */
  defaultSubnet(zone: string | undefined): Promise<Subnet>;
  /** The names of the region's zones. */
  zones(): Promise<readonly string[]>;
  /** The CIDR blocks reserved in a subnet. */
  reservations(subnetId: string): Promise<readonly string[]>;
  /** Lists a subnet's unattached network interfaces. */
  interfaces(subnetId: string): Promise<readonly FreeInterface[]>;
  /** The subnet of an unattached interface; undefined if there is no such interface. */
  subnetOfInterface(id: string): Promise<string | undefined>;
  /** Lists the addresses of a subnet's unattached network interfaces. */
  interfaceAddresses(subnetId: string): Promise<readonly string[]>;
  /** Looks up a VPC's security groups by id or name. If none are requested, returns its default group. */
  groups(
    vpcId: string,
    wanted: { ids: readonly string[]; names: readonly string[] },
  ): Promise<readonly GroupRef[]>;
}

/** Looks up the key pairs, instance profiles and templates that a launch names. Unknown names throw EC2's error. */
export interface LaunchDirectory {
  keyPair(name: string): Promise<{ readonly name: string; readonly openSshKey: string }>;
  profile(reference: {
    readonly arn?: string | undefined;
    readonly name?: string | undefined;
  }): Promise<ProfileRef>;
  /** A launch template version: its number, and its data as RunInstances parameters. */
  template(reference: TemplateReference): Promise<{ readonly version: string; readonly params: ParamNode }>;
}

/** A reference to a launch template version. */
export interface TemplateReference {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  /** A number, `$Latest` or `$Default`. */
  readonly version: string;
}
