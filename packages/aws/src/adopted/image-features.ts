import { DescribeInstanceTypesCommand, type EC2Client, type Image, type Instance } from '@aws-sdk/client-ec2';
import { errorLine } from '../calls/failure-of.js';

// The compatibility rules in this file come from https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/replace-root.html#replace-ami

/** Properties that EC2 compares between an image and an instance before it replaces the root volume. */
interface Features {
  /** The usage operation (billing code), such as `RunInstances:0010` for RHEL; undefined if EC2 reports none. */
  readonly billing: string | undefined;
  /** The product codes, sorted. */
  readonly productCodes: readonly string[];
  readonly enabled: readonly ('ENA' | 'NitroTPM' | 'SR-IOV')[];
  /** `legacy-bios`, `uefi`, or for an image `uefi-preferred`; undefined if EC2 reports none. */
  readonly bootMode: string | undefined;
}

/** The properties of an image that EC2 checks before it replaces a root volume with it. */
export interface ImageFeatures extends Features {
  readonly source: 'marketplace' | 'other';
}

/** The properties of an instance that EC2 checks before it replaces its root volume. */
export interface InstanceFeatures extends Features {
  readonly type: Instance['InstanceType'];
}

/** Extracts the properties that EC2 checks before a root volume replacement, such as billing code and boot mode, from an image. Pure. */
export function imageFeatures(image: Image): ImageFeatures {
  const source = image.ImageOwnerAlias === 'aws-marketplace' ? 'marketplace' : 'other';
  return { ...commonFeatures(image), bootMode: image.BootMode, source };
}

/** Extracts the properties that EC2 checks before a root volume replacement, such as billing code and boot mode, from an instance. Pure. */
export function instanceFeatures(instance: Instance): InstanceFeatures {
  return {
    ...commonFeatures(instance),
    bootMode: instance.CurrentInstanceBootMode,
    type: instance.InstanceType,
  };
}

function commonFeatures(described: Image | Instance): Omit<Features, 'bootMode'> {
  const { UsageOperation, ProductCodes = [], EnaSupport, SriovNetSupport, TpmSupport } = described;
  return {
    billing: UsageOperation,
    productCodes: ProductCodes.flatMap(({ ProductCodeId }) => ProductCodeId ?? []).sort(),
    enabled: [
      ...(EnaSupport === true ? (['ENA'] as const) : []),
      ...(SriovNetSupport === 'simple' ? (['SR-IOV'] as const) : []),
      ...(TpmSupport === 'v2.0' ? (['NitroTPM'] as const) : []),
    ],
  };
}

/** Why EC2 would refuse the image for the instance, one sentence per reason. An image may add features, but not remove any. Pure. */
export function featureMismatches(
  image: Features & { readonly id: string },
  instance: Features & { readonly node: string },
): readonly string[] {
  const { id } = image;
  const { node } = instance;
  const differing = (what: string, own: string | undefined, other: string | undefined): readonly string[] =>
    own === undefined || other === undefined || own === other
      ? []
      : [
          `${node} has the ${what} ${own}, and ${id} has ${other}: EC2 requires the same. Build the image from the same product as the old one.`,
        ];
  const codes = ({ productCodes }: Features): string => productCodes.join(', ') || 'none';
  return [
    ...differing('billing code', instance.billing, image.billing),
    ...differing('product codes', codes(instance), codes(image)),
    ...instance.enabled
      .filter((feature) => !image.enabled.includes(feature))
      .map(
        (feature) =>
          `${node} has ${feature} enabled, and ${id} does not support it: register the image with ${feature}.`,
      ),
  ];
}

/**
 * A problem with an image's boot mode. `unsupported`: the instance type cannot boot it. `unchecked`: EC2 did not report the type's boot
 * modes.
 */
export interface BootModeProblem {
  readonly kind: 'unchecked' | 'unsupported';
  readonly says: string;
}

/**
 * Checks that the instance types support the image's boot mode, where it differs from their current one. If DescribeInstanceTypes fails,
 * the result is `unchecked` instead of an error, because Moult's IAM policy for adopted clusters does not allow that call.
 */
export async function bootModeProblems(
  ec2: EC2Client,
  image: { readonly features?: ImageFeatures },
  instances: readonly { readonly features?: InstanceFeatures }[],
): Promise<readonly BootModeProblem[]> {
  const mode = image.features?.bootMode;
  if (mode !== 'uefi' && mode !== 'legacy-bios') return [];
  const changing = instances.flatMap(({ features }) =>
    features?.bootMode === mode ? [] : (features?.type ?? []),
  );
  const types = [...new Set(changing)];
  if (types.length === 0) return [];
  try {
    const { InstanceTypes = [] } = await ec2.send(new DescribeInstanceTypesCommand({ InstanceTypes: types }));
    return InstanceTypes.filter(({ SupportedBootModes }) => SupportedBootModes?.includes(mode) === false).map(
      ({ InstanceType = '' }) => ({
        kind: 'unsupported',
        says: `The image has the boot mode ${mode}, which ${InstanceType} does not support.`,
      }),
    );
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const says = `The image changes the boot mode to ${mode}. Check that ${types.join(', ')} supports it; Moult could not (${errorLine(error)}).`;
    return [{ kind: 'unchecked', says }];
  }
}
