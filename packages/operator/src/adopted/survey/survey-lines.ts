import { columnLines } from '../../messages/column-lines.js';
import type { Readers } from './ask-members.js';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';
import type { ClusterSurvey } from './survey-cluster.js';

const accessControl: Readonly<Record<Readers, (service: string, loginTerm: string) => string>> = {
  everybody: (service) => `${service} allows anonymous reads: any client that can connect may read its data`,
  'with-certificate': (service) => `${service} requires a client certificate: upgrades need it, too`,
  'who-logs-in': (service, loginTerm) => `${service} requires a ${loginTerm}: upgrades need it, too`,
  unknown: (service) => `not checked: whether ${service} allows anonymous reads`,
};

/** Formats a survey as a table of nodes. Empty if the survey is incomplete. Pure. */
export function surveyLines({
  found,
  instances,
  members,
  readers = 'unknown',
  loginTerm = 'login',
}: Pick<ClusterSurvey, 'found' | 'instances' | 'loginTerm' | 'members' | 'readers'>): readonly string[] {
  if (found === null) return [];
  const { service, unit, login, nodes } = found;
  const rows = nodes.map(({ name, instance, zone, address, volume, data, storage }) => {
    const member = members.find((one) => one.name === name);
    const dataVolume = storage ?? (instances.some(({ root }) => root === volume) ? 'none (on root)' : volume);
    return [name, instance, zone, address, dataVolume, data, member?.version ?? '-', member?.role ?? '-'];
  });
  const head = ['node', 'instance', 'zone', 'address', 'data volume', 'data', 'version', 'role'];
  const units = new Set(
    nodes.flatMap((node) => [node, ...(node.companions ?? [])].map((one) => one.unit ?? unit)),
  );
  return [
    `${service}, ${[...units].map((one) => `${one}.service`).join(' with ')}, login ${login.user}`,
    accessControl[readers](service, loginTerm),
    ...columnLines([head, ...rows]),
  ];
}

/** Replaces the instance labels in findings with member names, where those are known, to match the printed table of nodes. Pure. */
export function withMemberNames(
  { found, instances }: Pick<ClusterSurvey, 'found' | 'instances'>,
  findings: readonly Finding[],
): readonly Finding[] {
  return findings.map((finding) => {
    const id = instances.find((one) => instanceLabel(one) === finding.node)?.id;
    const member = found?.nodes.find(({ instance }) => instance === id);
    return member === undefined ? finding : { ...finding, node: member.name };
  });
}
