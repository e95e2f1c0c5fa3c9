import { z } from 'zod';
import type { Folders } from './folders.js';
import { sourceSchema, type Source } from './source.js';

/** A file to copy from the definition's folder into the image. */
interface ImageFile {
  /** Relative to the folder of `image.ts`. */
  readonly from: string;
  /** Absolute path on the image. */
  readonly to: string;
  /** Permission bits, e.g. 0o644. */
  readonly mode: number;
  /**
   * `user:group`. Both must exist on the base image, because files are copied before scripts run. A script that creates a user must change
   * the owner itself.
   */
  readonly owner: string;
}

/** A script run on the machine as root, by the interpreter that its first line names (`#!/bin/bash`), else by `sh`. */
export interface Script {
  /** Relative to the folder of `image.ts`. */
  readonly script: string;
  /** The build fails if the script runs longer than this. */
  readonly deadlineSeconds: number;
}

/** A script that tests the booted image. Exit code 0 means that the test passed. */
export interface ImageTest extends Script {
  /** Where the test can run: `machine` needs a booted instance, and `anywhere` also runs in a container without an init system. */
  readonly where: 'machine' | 'anywhere';
}

/** All inputs of an image, apart from the packages that its base image's archives serve at the time of the build. */
export interface ImageDefinition {
  readonly name: string;
  readonly version: string;
  /** Selects the newest image of these owners whose name matches; `*` is a wildcard. */
  readonly base: { readonly name: string; readonly owners: readonly string[] };
  /** Whether the build installs all pending updates of the base image, including the kernel, before the first script. It needs apt. */
  readonly installsUpdates?: boolean | undefined;
  /** Must be a Nitro type, because only those provide the latest console output, from which the host keys are read. */
  readonly instanceType: string;
  /** The size of the root volume in GiB. Default: that of the base image. */
  readonly rootGiB?: number | undefined;
  /** The SSH login user of the base image: `admin` on Debian. */
  readonly user: string;
  /** Seen by scripts as `MOULT_PARAMETER_<NAME>`. */
  readonly parameters: Readonly<Record<string, string>>;
  /** The names of the builder's environment variables that provisioning scripts may read. Their values are stored only on tmpfs. */
  readonly secrets: readonly string[];
  readonly sources: readonly Source[];
  /**
   * The range of service versions that the image can configure; `2.1` means every 2.1.x. Builds of other versions are refused. It is not
   * part of the digest.
   */
  readonly serves?: { readonly from: string; readonly to: string } | undefined;
  /** Maps path prefixes to folders, for files and scripts that ship with an npm package. The folders do not affect the image's digest. */
  readonly folders?: Folders | undefined;
  /** The texts of files and scripts that are not on disk, by the path that the definition gives them. */
  readonly generated?: Readonly<Record<string, string>> | undefined;
  readonly files: readonly ImageFile[];
  readonly provision: readonly Script[];
  readonly tests: readonly ImageTest[];
  /** User data of the instance that the finished image is tested on. */
  readonly testUserData: string;
  /** The command to run if the definition is built as a container image for tests. */
  readonly docker?: { readonly command: readonly string[] } | undefined;
}

/** An image definition as written in `image.ts`, where most fields are optional and have defaults. */
export type ImageDefinitionInput = Pick<ImageDefinition, 'name' | 'version' | 'base'> &
  Partial<Omit<ImageDefinition, 'name' | 'version' | 'base' | 'files' | 'provision' | 'tests'>> & {
    readonly files?: readonly (Pick<ImageFile, 'from' | 'to'> & Partial<ImageFile>)[];
    readonly provision?: readonly (Pick<Script, 'script'> & Partial<Script>)[];
    readonly tests: readonly (Pick<ImageTest, 'script'> & Partial<ImageTest>)[];
  };

const relative = z.string().min(1).regex(/^[^/]/, 'must be relative to the folder of image.ts');
const versionBound = z.string().regex(/^\d+(\.\d+){0,2}$/, 'must be like 1.8 or 2.1.0');
const deadlineSeconds = z.int().min(1).max(7200);

/** Validates a user's definition. Every issue names its field. */
export const definitionSchema: z.ZodType<ImageDefinition> = z.strictObject({
  name: z.string().regex(/^[a-z][a-z0-9-]{0,31}$/, 'must be 1 to 32 lower-case letters, digits and dashes'),
  version: z.string().regex(/^[a-z0-9][a-z0-9.-]{0,31}$/, 'must be like v1 or 2.0.1'),
  base: z.strictObject({ name: z.string().min(1), owners: z.array(z.string().min(1)).min(1) }),
  installsUpdates: z.boolean().optional(),
  instanceType: z.string().min(1).default('t3.small'),
  rootGiB: z.int().min(1).max(16_384).optional(),
  user: z
    .string()
    .regex(/^[a-z_][a-z0-9_-]*$/, 'must be a login name')
    .default('admin'),
  parameters: z.record(z.string().regex(/^[A-Z][A-Z0-9_]*$/, 'must be upper case'), z.string()).default({}),
  secrets: z.array(z.string().regex(/^[A-Z][A-Z0-9_]*$/, 'must be upper case')).default([]),
  sources: z.array(sourceSchema).default([]),
  serves: z.strictObject({ from: versionBound, to: versionBound }).optional(),
  folders: z.record(relative, z.string().min(1)).optional(),
  generated: z.record(relative, z.string()).optional(),
  files: z
    .array(
      z.strictObject({
        from: relative,
        to: z.string().startsWith('/', 'must be absolute'),
        mode: z.int().min(0).max(0o7777).default(0o644),
        owner: z
          .string()
          .regex(/^[a-z_][a-z0-9_-]*:[a-z_][a-z0-9_-]*$/, 'must be user:group')
          .default('root:root'),
      }),
    )
    .default([]),
  provision: z
    .array(z.strictObject({ script: relative, deadlineSeconds: deadlineSeconds.default(600) }))
    .default([]),
  tests: z
    .array(
      z.strictObject({
        script: relative,
        deadlineSeconds: deadlineSeconds.default(120),
        where: z.enum(['machine', 'anywhere']).default('machine'),
      }),
    )
    .min(1, 'an image without a test is not published'),
  testUserData: z.string().max(12_000).default(''),
  docker: z.strictObject({ command: z.array(z.string()).min(1) }).optional(),
});

/** Gives a definition its TypeScript type. The builder validates it on loading. */
export function defineImage(definition: ImageDefinitionInput): ImageDefinitionInput {
  return definition;
}
