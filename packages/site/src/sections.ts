/** The sections of the site's menu, in order. A page belongs to the first one that matches its path. */
export const sections: readonly (readonly [title: string, paths: RegExp])[] = [
  ['Start', /^docs\/(index|tutorial|concepts|troubleshooting|guides\/everyday-tasks)\.md$/],
  ['Evaluation', /^docs\/[^/]+$/],
  ['Guides', /^docs\/guides\//],
  ['Services', /^docs\/services\//],
  ['Reference', /^(docs\/reference\/|CHANGELOG\.md$)/],
  ['Design', /^(docs\/design\/|[^/]+$)/],
  ['Packages', /./],
];

/** The section of a Markdown file, by its path from the repository root. */
export function sectionOf(path: string): string {
  return sections.find(([, paths]) => paths.test(path))?.[0] ?? '';
}
