/** The data that the metadata service serves to one instance. It is looked up again for every request. */
export interface InstanceFacts {
  readonly instanceId: string;
  readonly imageId: string;
  readonly instanceType: string;
  readonly accountId: string;
  readonly region: string;
  readonly availabilityZone: string;
  readonly reservationId: string;
  readonly launchIndex: number;
  readonly pendingTime: string;
  readonly hostname: string;
  readonly macAddress: string;
  readonly vpcId: string;
  readonly vpcCidr: string;
  /** Further CIDR blocks of the VPC. */
  readonly secondaryCidrs?: readonly string[] | undefined;
  readonly subnetId: string;
  readonly subnetCidr: string;
  readonly networkInterfaceId: string;
  readonly securityGroups: readonly { readonly id: string; readonly name: string }[];
  /** Primary first. */
  readonly privateIps: readonly string[];
  readonly publicIp?: string;
  /** Raw bytes as given to RunInstances, already decoded from base64. */
  readonly userData?: Uint8Array;
  readonly publicKeys: readonly { readonly name: string; readonly openSshKey: string }[];
  readonly tags: Readonly<Record<string, string>>;
  readonly metadataOptions: {
    readonly httpTokens: 'required' | 'optional';
    readonly httpEndpoint: 'enabled' | 'disabled';
    readonly httpPutResponseHopLimit: number;
    readonly instanceMetadataTags: 'enabled' | 'disabled';
  };
  readonly instanceProfile?: { readonly arn: string; readonly id: string; readonly roleName: string };
}

/** Looks up an instance by its source address in a VPC. Returns undefined if no running instance has that address. */
export type FactsBySource = (vpcId: string, sourceIp: string) => InstanceFacts | undefined;

/** Temporary credentials of an instance profile's role, which the cloud's endpoint accepts. */
export interface RoleCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
  /** The time of issue (ISO 8601). */
  readonly lastUpdated: string;
  readonly expiration: string;
}
