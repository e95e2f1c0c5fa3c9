import type { TemplateVersion } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';

type Template = ClusterDescription['launchTemplate'];

/**
 * Picks the launch template version to roll to: among those identical to Terraform's, the one that most instances use, else Terraform's own. A rollback
 * creates a new version with old content, which must not replace nodes that never left the old release. Pure.
 */
export function pickTemplate(
  made: Template,
  versions: readonly TemplateVersion[],
  running: readonly number[],
): Template {
  const content = versions.find(({ version }) => version === made.version)?.content;
  if (content === undefined) return made;
  const same = versions.filter((one) => one.content === content).map(({ version }) => version);
  const uses = (version: number): number => running.filter((one) => one === version).length;
  const most = same.reduce((best, version) => (uses(version) > uses(best) ? version : best), made.version);
  return { ...made, version: most };
}
