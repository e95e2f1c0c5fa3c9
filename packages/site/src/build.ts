import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path/posix';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { Application, Converter, Models, type ProjectReflection } from 'typedoc';
import type { PublicPackage } from './packages.js';
import { sectionOf, sections } from './sections.js';

/** The input and output of a build. */
export interface SiteOptions {
  /** The root of the repository. */
  readonly root: string;
  /** The output folder, whose content is replaced. */
  readonly site: string;
  /** The repository's files, relative to `root`. */
  readonly files: readonly string[];
  /** The packages that get API pages. */
  readonly packages: readonly PublicPackage[];
}

/** Markdown files that get no entry in the manual's menu: the root README, which is the start page, test data and the packages' changelogs. */
const excluded = /^README\.md$|(^|\/)testdata\/|\/CHANGELOG\.md$/;

/** Builds the manual and the API reference with TypeDoc. Throws if a link is broken. */
export async function buildSite({ root, site, files, packages }: SiteOptions): Promise<ProjectReflection> {
  const pages = files.filter((path) => path.endsWith('.md') && !excluded.test(path));
  const application = await Application.bootstrapWithPlugins({
    // Types that public signatures mention, but that no package exports, get pages below `<internal>`.
    plugin: [fileURLToPath(import.meta.resolve('typedoc-plugin-missing-exports'))],
    excludeExternals: true,
    name: 'Moult',
    readme: join(root, 'README.md'),
    projectDocuments: pages.map((path) => join(root, path)),
    entryPoints: packages.flatMap(({ imports }) => imports.map(({ file }) => join(root, file))),
    tsconfig: join(root, 'packages/site/tsconfig.api.json'),
    displayBasePath: root,
    alwaysCreateEntryPointModule: true,
    // TypeDoc need not check the types, because `tsc --build` already does.
    skipErrorChecking: true,
    excludePrivate: true,
    excludeInternal: true,
    disableSources: true,
    hideGenerator: true,
    searchInDocuments: true,
    highlightLanguages: ['bash', 'hcl', 'ini', 'javascript', 'json', 'python', 'sql', 'typescript', 'yaml'],
    // TypeDoc adds no heading, because each Markdown page starts with its own.
    headings: { readme: false, document: false },
    navigation: { includeGroups: true, includeFolders: false },
    groupOrder: [...sections.map(([title]) => title), '*'],
    sort: ['kind', 'alphabetical'],
    validation: { notExported: false, invalidLink: true, invalidPath: true, notDocumented: false },
  });
  // The priority runs this before TypeDoc's own listeners, which must see the final names.
  application.converter.on(
    Converter.EVENT_RESOLVE_BEGIN,
    ({ project }) => {
      namePages(project, root);
      labelPlainBlocks(project);
      nameModules(project, packages);
    },
    1000,
  );
  const project = await application.convert();
  if (project !== undefined) {
    application.validate(project);
    await application.generateDocs(project, site);
  }
  if (project === undefined || application.logger.hasErrors() || application.logger.hasWarnings())
    throw new Error('TypeDoc reported the problems above.');
  return project;
}

/** The files that git tracks or would track. */
export async function listRepositoryFiles(root: string): Promise<readonly string[]> {
  const list = async (...options: string[]): Promise<string[]> =>
    (await execa('git', ['ls-files', '-z', ...options], { cwd: root })).stdout.split('\0').filter(Boolean);
  const deleted = new Set(await list('--deleted'));
  return (await list('--cached', '--others', '--exclude-standard')).filter((path) => !deleted.has(path));
}

/**
 * Names each manual page after its first heading. TypeDoc would use the file name, unless the page had front matter, which GitHub would
 * display.
 */
function namePages(project: ProjectReflection, root: string): void {
  for (const page of project.documents ?? []) {
    const path = project.files.getReflectionPath(page) ?? '';
    page.name = /^# (.+)$/m.exec(readFileSync(path, 'utf8'))?.[1]?.replaceAll('`', '') ?? page.name;
    page.frontmatter['group'] = sectionOf(relative(root, path));
  }
}

/** TypeDoc would highlight a code block without a language as TypeScript. In the manual, such a block is a command or its output. */
function labelPlainBlocks({ readme = [], documents = [] }: ProjectReflection): void {
  for (const part of [...readme, ...documents.flatMap(({ content }) => content)])
    if (part.kind === 'code') part.text = part.text.replace(/^```\n/, '```text\n');
}

/** Names each module after its import path. */
function nameModules(project: ProjectReflection, packages: readonly PublicPackage[]): void {
  for (const { imports, description } of packages) {
    for (const { name, file } of imports) {
      const paths = [file.replace(/\.ts$/, ''), file.replace(/\/index\.ts$/, '')];
      const module = project.children?.find((child) => paths.includes(child.name));
      if (module === undefined) continue;
      module.name = name;
      module.comment = new Models.Comment([{ kind: 'text', text: description }]);
    }
  }
}
