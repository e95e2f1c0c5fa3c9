import { z } from 'zod';
import { type RestartOptions, restartOptionsSchema } from './in-place.js';
import { type Settings, settingsSchema } from './settings.js';

/** A node: a durable identity (zone, data volume, service address) that outlives its instances. */
export interface NodeSpec {
  readonly name: string;
  readonly zone: string;
  readonly volume: string;
  readonly address: string;
}

/** An image and its status. Only `tested` and `released` images may be rolled out. */
export interface Image {
  readonly id: string;
  readonly name: string;
  readonly version: string;
  readonly status: 'candidate' | 'tested' | 'released' | 'revoked';
}

/** Every strategy's name, for schemas. */
export const strategyNames = ['swap', 'replace', 'replace-root-volume', 'restart', 'group'] as const;

/**
 * How a node is replaced. `swap` boots the replacement first, `replace` stops the old instance first, and `replace-root-volume` keeps the
 * instance and replaces its root volume. `restart` replaces nothing, and restarts the member in place. `group` lets an Auto
 * Scaling group launch a successor with another address and no data, which joins before the old member leaves.
 */
export type StrategyName = (typeof strategyNames)[number];

/** Whether a strategy leaves every node on its instance. Pure. */
export function keepsInstances({ strategy }: { readonly strategy: StrategyName }): boolean {
  return strategy === 'replace-root-volume' || strategy === 'restart';
}

/** The desired state of a cluster: its nodes, and the image, template version and service version that each must run. */
export interface Release {
  readonly cluster: string;
  readonly release: string;
  readonly image: Image;
  /**
   * The launch template, pinned by version because "latest" may change between two launches of one plan. Ignored by `replace-root-volume`,
   * which launches nothing.
   */
  readonly template: { readonly id: string; readonly version: number };
  /** The version that every member must report afterwards. */
  readonly serviceVersion: string;
  /**
   * The version that members report on this image until their data is converted for {@link serviceVersion}. Omit if the image contains only
   * one version.
   */
  readonly convertsFrom?: string;
  /** Why this image must not begin a conversion, without a full stop. An upgrade that needs one is refused, and a repair omits it. */
  readonly conversionBlocker?: string;
  readonly strategy: StrategyName;
  /** Only for the strategy `restart`. */
  readonly inPlace?: RestartOptions;
  /** Only for the strategy `group`: the launch template version or launch configuration, as an observation of the group names it. */
  readonly groupSource?: string;
  /** An explicitly requested instance type. It overrides a type that an instance was manually resized to. */
  readonly instanceType?: string;
  readonly nodes: readonly NodeSpec[];
  readonly settings: Settings;
}

/** Node names allow dots and underscores, because a node is named after its member, whose name may be a host name. */
const name = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/, 'must be letters, digits, dots, dashes and underscores');

/** Validates a {@link NodeSpec}. */
export const nodeSchema: z.ZodType<NodeSpec> = z.strictObject({
  name,
  zone: z.string().min(1),
  volume: z.string().min(1),
  address: z.union([z.ipv4(), z.ipv6()]),
});

/** Validates an {@link Image}. */
export const imageSchema: z.ZodType<Image> = z.strictObject({
  id: z.string().min(1),
  name: z.string().min(1),
  version: z.string().min(1),
  status: z.enum(['candidate', 'tested', 'released', 'revoked']),
});

/** Validates a reference to a launch template version. */
export const templateSchema: z.ZodType<Release['template']> = z.strictObject({
  id: z.string().min(1),
  version: z.int().positive(),
});

/** Validates a {@link Release}, and fills in the defaults of omitted settings. */
export const releaseSchema: z.ZodType<Release> = z.strictObject({
  cluster: z.string().min(1),
  release: z.string().min(1),
  image: imageSchema,
  template: templateSchema,
  serviceVersion: z.string().min(1),
  convertsFrom: z.string().min(1).exactOptional(),
  conversionBlocker: z.string().min(1).exactOptional(),
  strategy: z.enum(strategyNames),
  inPlace: restartOptionsSchema.exactOptional(),
  groupSource: z.string().min(1).exactOptional(),
  instanceType: z.string().min(1).exactOptional(),
  nodes: z
    .array(nodeSchema)
    .min(1)
    .refine((nodes) => distinct(nodes.map((node) => node.name)), 'two nodes share a name')
    .refine((nodes) => distinct(nodes.map((node) => node.volume)), 'two nodes share a volume')
    .refine((nodes) => distinct(nodes.map((node) => node.address)), 'two nodes share an address'),
  settings: settingsSchema,
});

function distinct(values: readonly string[]): boolean {
  return new Set(values).size === values.length;
}
