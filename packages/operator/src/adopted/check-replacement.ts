import { dryRunReplacement } from '@moult/aws/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { cautionLine } from '../messages/plan-lines.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';

/**
 * Asks EC2 by a dry run whether it would replace the root volumes of a plan, so that no member is stopped in vain. A `preview` only warns,
 * because a read-only identity may print a plan.
 * @throws {CommandFailed} (4) before a `run` that EC2 would refuse.
 */
export async function checkReplacement(
  { clients, say, hints }: Pick<Account, 'clients' | 'say' | 'hints'>,
  cluster: AdoptedCluster,
  { intent, image, moves }: Pick<Plan, 'image' | 'intent' | 'moves'>,
  purpose: 'preview' | 'run',
): Promise<void> {
  const nodes = cluster.nodes.filter(({ name }) => moves.some(({ node }) => node === name));
  // For a rollback, the dry run checks only the permission, because a rollback restores a volume or a snapshot and the old image may no
  // longer exist.
  const source = intent === 'rollback' ? undefined : image.id;
  const answers = await Promise.all(
    nodes.map(async ({ name, instance }) => ({
      name,
      ...(await dryRunReplacement(clients.ec2Reads, cluster, { instance, image: source })),
    })),
  );
  const problems = answers.flatMap((answer) => {
    if (answer.kind === 'allowed' || (intent === 'rollback' && answer.kind !== 'denied')) return [];
    const verdict = answer.kind === 'unknown' ? 'did not confirm that it would' : 'would refuse to';
    return [
      {
        kind: answer.kind,
        says: `EC2 ${verdict} replace the root volume of ${answer.name}: ${answer.because}`,
      },
    ];
  });
  const refusals = problems.filter(({ kind }) => kind !== 'unknown');
  if (purpose === 'preview' || refusals.length === 0) {
    for (const { says } of problems) say(cautionLine(says));
    return;
  }
  const lines = refusals.map(({ says }) => says);
  if (refusals.some(({ kind }) => kind === 'denied'))
    throw CommandFailed.of('account-not-ready', 4, lines, hints.other('policy'));
  throw CommandFailed.of('root-not-replaceable', 4, lines);
}
