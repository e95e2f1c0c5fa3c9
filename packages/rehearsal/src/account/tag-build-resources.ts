import type { EC2Client, TagSpecification } from '@aws-sdk/client-ec2';
import { tagKeys } from '@moult/aws/internal';

/** Tag on a rehearsal's images and on the resources that build them. Its value is the rehearsal's environment. */
export const rehearsalTag = 'moult:rehearsal';

/** The rehearsal that owns a build resource, and when the resource expires. */
export interface BuildOwner {
  readonly environment: string;
  /** The expiry time, in ISO 8601 format. */
  readonly expires: string;
}

/** Adds the rehearsal's tags to every request of this client that creates a tagged resource. */
export function tagBuildResources(ec2: EC2Client, { environment, expires }: BuildOwner): void {
  const own = [
    { Key: rehearsalTag, Value: environment },
    { Key: tagKeys.expires, Value: expires },
  ];
  ec2.middlewareStack.add(
    (next) => (args) => {
      const { TagSpecifications: given } = args.input as { TagSpecifications?: TagSpecification[] };
      if (given === undefined) return next(args);
      const TagSpecifications = given.map(({ ResourceType, Tags = [] }) => ({
        ResourceType,
        Tags: [...Tags, ...own],
      }));
      return next({ ...args, input: { ...args.input, TagSpecifications } });
    },
    { step: 'initialize', name: 'rehearsal-tags' },
  );
}
