/** The globs that match a pattern in every project. With a slash inside braces, tinyglobby would crawl `node_modules` too. */
export function matchInProjects(pattern: string): string[] {
  const projects = [
    '{e2e,tools}',
    'e2e/laboratory',
    '{images,infra,packages}/*',
    'infra/examples/releases/*',
  ];
  return projects.map((project) => `${project}/${pattern}`);
}
