import { z } from 'zod';
import { type DescribedClients, describedClientsSchema } from './clients.js';
import { type DescribedChoices, describedChoicesSchema } from './cluster-choices.js';
import { type DescribedNames, describedNamesSchema } from './cluster-names.js';
import { type DescribedNetwork, describedNetworkSchema } from './existing-network.js';
import { resizeSchema, type StackResize } from './resize.js';

/** The single Terraform output of a cluster's stack. It is all that the engine knows about the stack. */
export interface ClusterDescription {
  readonly environment: string;
  readonly cluster: string;
  readonly release: string;
  readonly region: string;
  readonly vpcId: string;
  readonly cidr: string;
  /** Set for a cluster in an existing VPC; omitted if it has its own VPC. */
  readonly network?: DescribedNetwork;
  readonly securityGroupId: string;
  /** The ports and sources of allowed client connections. Omitted if the cluster has never allowed clients. */
  readonly clients?: DescribedClients;
  readonly names?: DescribedNames;
  /** Present if the instances may use the cluster's archive. */
  readonly archiveAccess?: true;
  readonly resize?: StackResize;
  readonly imageId: string;
  readonly launchTemplate: { readonly id: string; readonly version: number };
  /** The settings that the cluster was created with; omitted by older stacks. */
  readonly choices?: DescribedChoices;
  readonly nodes: readonly {
    readonly name: string;
    readonly zone: string;
    readonly subnetId: string;
    readonly volumeId: string;
    readonly serviceAddress: string;
    /** Further DNS names of the node's certificate. */
    readonly certificateNames?: readonly string[];
  }[];
}

/** Parses the stack's output. An incompatible output from another version is rejected. */
export const clusterDescriptionSchema: z.ZodType<ClusterDescription> = z.object({
  environment: z.string(),
  cluster: z.string(),
  release: z.string(),
  region: z.string(),
  vpcId: z.string().startsWith('vpc-'),
  cidr: z.string(),
  network: describedNetworkSchema.exactOptional(),
  securityGroupId: z.string().startsWith('sg-'),
  clients: describedClientsSchema.exactOptional(),
  names: describedNamesSchema.exactOptional(),
  archiveAccess: z.literal(true).exactOptional(),
  resize: resizeSchema.exactOptional(),
  imageId: z.string().startsWith('ami-'),
  launchTemplate: z.object({ id: z.string().startsWith('lt-'), version: z.coerce.number().int().positive() }),
  choices: describedChoicesSchema.exactOptional(),
  nodes: z.array(
    z.object({
      name: z.string(),
      zone: z.string(),
      subnetId: z.string().startsWith('subnet-'),
      volumeId: z.string().startsWith('vol-'),
      serviceAddress: z.ipv4(),
      certificateNames: z.array(z.string()).exactOptional(),
    }),
  ),
});
