import type { Check } from '@moult/report/internal';
import { clockText } from '@moult/rolling-upgrade/internal';
import type { QuorumSample } from '../traffic/sampler.js';

const path = 'members moved to the new version one by one, and none reverted';
const spoken = 'the cluster version rose only after every member was upgraded';

/** A member's reported version and cluster version (`spoken`), and the time of the response. */
interface ReportedVersion {
  readonly node: string;
  readonly at: number;
  readonly version: string;
  readonly spoken: string | null;
}

/** Checks the versions that members reported during the upgrade. Empty if the version does not change. Pure. */
export function versionChecks(samples: readonly QuorumSample[], to: string): readonly Check[] {
  // A member's versions are compared in the order of the queries, because a sample that waits for a shared call may end after later ones.
  const said = samples
    .toSorted((a, b) => a.asked - b.asked)
    .flatMap(({ node, answered: at, answer }): ReportedVersion[] =>
      answer.kind === 'answered' ? [{ node, at, version: answer.version, spoken: answer.spoken }] : [],
    );
  const from = said[0]?.version;
  if (from === undefined || said.every(({ version }) => version === to)) return [];
  const byAnswer = said.toSorted((a, b) => a.at - b.at);
  return [pathCheck(said, from, to), ...clusterVersionCheck(byAnswer, to)];
}

function pathCheck(said: readonly ReportedVersion[], from: string, to: string): Check {
  const now = new Map<string, string>();
  const turned: ReportedVersion[] = [];
  for (const one of said) {
    const before = now.get(one.node) ?? from;
    if (before !== one.version) turned.push(one);
    now.set(one.node, one.version);
  }
  const wrong = turned.filter(({ version }, index) => version !== to || changedEarlier(turned, index));
  if (wrong.length > 0) {
    const says = wrong.map(({ node, version, at }) => `${node} reported ${version} at ${clockText(at)}`);
    return { name: path, held: 'no', evidence: says.join('; ') };
  }
  const left = [...now].filter(([, version]) => version !== to).map(([node]) => node);
  if (left.length > 0)
    return { name: path, held: 'no', evidence: `${left.join(', ')} still reported ${from}` };
  const turns = turned.map(({ node, at }) => `${node} at ${clockText(at)}`).join(', ');
  return { name: path, held: 'yes', evidence: `all ${from}, then ${to} on ${turns}` };
}

function changedEarlier(turned: readonly ReportedVersion[], index: number): boolean {
  return turned.slice(0, index).some(({ node }) => node === turned[index]?.node);
}

function minorOf(version: string): string {
  return version.split('.').slice(0, 2).join('.');
}

/** Checks the cluster-wide version. Empty for a service that has none. */
function clusterVersionCheck(said: readonly ReportedVersion[], to: string): readonly Check[] {
  const words = said.flatMap((one) => (one.spoken === null ? [] : [{ ...one, spoken: one.spoken }]));
  const [first, last] = [words[0], words.at(-1)];
  if (first === undefined || last === undefined) return [];
  const risen = words.find((one) => one.spoken !== first.spoken);
  // Skip the check for a patch upgrade: the cluster-wide version names only the minor version, so it does not change.
  if (risen === undefined && minorOf(first.spoken) === minorOf(to)) return [];
  if (risen === undefined || last.spoken === first.spoken)
    return [{ name: spoken, held: 'no', evidence: `the cluster version stayed at ${first.spoken}` }];
  const old = said.findLast(({ version }) => version !== to);
  if (old !== undefined && risen.at < old.at) {
    const evidence = `${risen.node} reported ${risen.spoken} at ${clockText(risen.at)}, while ${old.node} ran ${old.version}`;
    return [{ name: spoken, held: 'no', evidence }];
  }
  return [
    { name: spoken, held: 'yes', evidence: `${first.spoken}, then ${last.spoken} at ${clockText(risen.at)}` },
  ];
}
