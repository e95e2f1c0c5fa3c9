import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { dirname } from 'node:path/posix';
import { globSync } from 'tinyglobby';
import { z } from 'zod';
import { matchInProjects } from './match-in-projects.js';

const name = z.string().regex(/^[a-z][a-z0-9-]*$/, 'must consist of lower-case letters, digits and dashes');

const rehearsalSchema = z.strictObject({
  /** Marks the rehearsal that `moult rehearse` runs without `--service`. */
  default: z.literal(true).optional(),
  /** Upgrades from this release to a copy of its image, instead of from the previous release. */
  rebuild: z.literal(true).optional(),
  /** Runs the clients on a separate instance, with credentials from `access issue`. */
  issueAccess: z.literal(true).optional(),
  /** A module whose export `olderImage` derives a starting image with an older version of the service. */
  olderImage: z.string().optional(),
  /** Overrides the workload's limit on write downtime. */
  maxOutageMs: z.number().positive().optional(),
});

/** Named groups of test files, as path prefixes relative to the project. */
const groupsSchema = z.record(z.string(), z.array(z.string())).optional();

/** The key `moult` of a package.json. */
const declarationSchema = z.strictObject({
  /** A service's name. The subpath `./service` exports its definition as `service`. */
  service: name.optional(),
  /** The product's spelling in reports, if it differs from `service`. */
  title: z.string().optional(),
  /** Other services that run on the same nodes as this one. */
  runs: z.array(name).default([]),
  /** The description of the package's command in `moult --help`. Default: the package's description. */
  summary: z.string().optional(),
  /** A release's image. The previous release is the one that it depends on. */
  image: z.strictObject({ name, version: name }).optional(),
  /** The service whose image recipe this package exports from `./cluster`. */
  recipe: name.optional(),
  /** The tag of a release's container image. Default: `COMMAND:latest`. */
  container: z.string().optional(),
  /** For a service without releases: the versions that `moult rehearse --service SERVICE` upgrades between. */
  rehearsal: z.strictObject({ from: z.string(), to: z.string() }).optional(),
  /** The rehearsals that upgrade to a release, by their name for `--service`. */
  rehearsals: z.record(name, rehearsalSchema).default({}),
  /** The project's test files, by the name of a part or a lock. */
  tests: z.strictObject({ machines: groupsSchema, soak: groupsSchema, locks: groupsSchema }).default({}),
});

const manifestSchema = z.object({
  name: z.string(),
  version: z.string(),
  description: z.string().default(''),
  bin: z.record(z.string(), z.string()).default({}),
  dependencies: z.record(z.string(), z.string()).default({}),
  exports: z.record(z.string(), z.unknown()).default({}),
  moult: declarationSchema,
});

/** A project whose package.json has the key `moult`. */
export interface Project extends z.infer<typeof declarationSchema> {
  /** The project's folder, relative to the repository root. */
  readonly folder: string;
  readonly package: string;
  readonly version: string;
  /** The name of the project's command, if it has one. */
  readonly command: string | undefined;
  readonly summary: string;
  readonly dependencies: readonly string[];
  /** The import paths of an image package that an `image.ts` may use without installing it. */
  readonly recipeImports: readonly string[];
}

/** The services and releases of a workspace. */
export interface Catalogue {
  readonly projects: readonly Project[];
  /** The projects that implement a service, sorted by service name. */
  readonly services: readonly (Project & { readonly service: string })[];
  /** The commands under `infra/`, sorted by image. One without an image, such as the account setup, is first. */
  readonly releases: readonly (Project & { readonly command: string })[];
}

interface TextFile {
  readonly path: string;
  readonly text: string;
}

/** Collects the services and releases that the package.json files among `files` declare. Throws an Error that names an invalid one. */
export function catalogueOf(files: readonly TextFile[]): Catalogue {
  const projects = files
    .filter(({ path }) =>
      /^(e2e|(images|infra(\/examples\/releases)?|packages)\/[^/]+)\/package\.json$/.test(path),
    )
    .flatMap(parseProject)
    .toSorted((a, b) => a.folder.localeCompare(b.folder, 'en'));
  const services = projects.flatMap(({ service, ...rest }) =>
    service === undefined ? [] : [{ ...rest, service }],
  );
  const releases = projects.flatMap(({ command, ...rest }) =>
    command !== undefined && rest.folder.startsWith('infra/') ? [{ ...rest, command }] : [],
  );
  const order = ({ image }: Project): string => (image === undefined ? '' : `${image.name} ${image.version}`);
  return {
    projects,
    services: services.toSorted((a, b) => a.service.localeCompare(b.service, 'en')),
    releases: releases.toSorted((a, b) => order(a).localeCompare(order(b), 'en', { numeric: true })),
  };
}

/** Reads the catalogue of a workspace, by default this one. */
export function readCatalogue(root: string = resolve(import.meta.dirname, '../../..')): Catalogue {
  const paths = globSync(matchInProjects('package.json'), { cwd: root });
  return catalogueOf(paths.map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') })));
}

/** The release that `release` upgrades, which is the one that it depends on. */
export function previousRelease(
  { releases }: Catalogue,
  release: Project,
): Catalogue['releases'][number] | undefined {
  return releases.find((other) => other.image !== undefined && release.dependencies.includes(other.package));
}

function parseProject({ path, text }: TextFile): readonly Project[] {
  const json = JSON.parse(text) as object;
  if (!('moult' in json)) return [];
  const isImagePackage = path.startsWith('images/');
  const parsed = manifestSchema.safeParse(json);
  if (!parsed.success) throw new Error(`${path}: ${z.prettifyError(parsed.error)}`);
  const { name: packageName, version, description, bin, dependencies, exports, moult } = parsed.data;
  const [command] = Object.keys(bin);
  const summary = moult.summary ?? description;
  return [
    {
      ...moult,
      folder: dirname(path),
      package: packageName,
      version,
      command,
      summary,
      dependencies: Object.keys(dependencies),
      recipeImports: Object.keys(exports)
        .filter((path) => isImagePackage && /^\.\/((shared|edition)-\d+|internal)$/.test(path))
        .map((path) => packageName + path.slice(1)),
    },
  ];
}
