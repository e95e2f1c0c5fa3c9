import { expect } from 'vitest';
import { data } from '../troubles.js';
import { findCommand, type Scenario } from './follow-advice.js';

const shrinkEtcd: Scenario = async (cluster) => {
  const { service, lab } = cluster;
  await cluster.paste(`connect dev -- ${service.client?.example ?? ''}`);
  await using opened = await lab.openForObservation();
  const member = await service.keyValue?.(opened.reach, 'etcd-1');
  for (let at = 0; at < 66; at += 1)
    await member?.write('large', 'x'.repeat(2 ** 20), { deadlineMs: 30_000 });
  const { said } = await cluster.awaitText(/never been compacted/);
  await cluster.paste(`connect dev -- ${findCommand(said, 'never been compacted').line}`);
  // Until the next write, etcd reports the hash and the compacted revision from before the compaction.
  await member?.write('large', 'small');
  expect((await cluster.readStatus()).said).not.toContain('never been compacted');

  const check = () => service.provisioning?.limits?.check(opened.reach, { 'quota-backend-bytes': 2 ** 24 });
  const refusal = await check();
  const because = refusal?.kind === 'refused' ? refusal.because : '';
  await cluster.paste(`connect dev -- ${findCommand(because, 'shrink the database').line}`);
  expect(await check()).toEqual({ kind: 'fits' });
};

/** Raises the alarm that etcd's periodic check would raise, through the JSON gateway. */
const raiseAlarm = String.raw`set -e
. "$MOULT_ETCD_ROOT_LOGIN"
post() { path=$1; shift; curl -fsS --noproxy '*' --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" -d @- "$@" "$(echo "$ETCDCTL_ENDPOINTS" | cut -d , -f 1)/v3/$path"; }
token=$(jq -n '{ name: "root", password: env.ETCDCTL_PASSWORD }' | post auth/authenticate | jq -r .token)
echo {} | post maintenance/status -H "Authorization: $token" |
  jq '{ action: "ACTIVATE", alarm: "CORRUPT", memberID: .header.member_id }' | post maintenance/alarm -H "Authorization: $token"
`;

const removeCorruptMember: Scenario = async (cluster) => {
  const [, node = ''] = await cluster.listNodes();
  await cluster.paste('connect dev -- etcdctl put precious as-it-was-written');
  // The file is changed while etcd runs, because a member with corrupt data would refuse to start.
  await cluster.lab.root(
    node,
    `db=${data}/etcd/member/snap/db
until grep -qa as-it-was-written $db; do sleep 1; done
for at in $(grep -abo as-it-was-written $db | cut -d : -f 1); do printf A | dd of=$db bs=1 seek=$at conv=notrunc; done`,
  );
  await cluster.team.write('raise-alarm', raiseAlarm);
  await cluster.paste('connect dev -- sh raise-alarm');
  await cluster.follow((await cluster.awaitText(/^next: .* member remove/m)).next, 'connect');
  await cluster.follow((await cluster.awaitCause([node], 'stale-data', /removed/)).next, 'replace');
};

const changeRootPassword: Scenario = async ({ service, lab }) => {
  await using opened = await lab.openForObservation();
  const stored = (await opened.reach.operatorOnly?.())?.get('root-password') ?? '';
  // Without the stored password, the cluster is like one whose authentication its owners have enabled.
  const context = {
    reach: opened.reach,
    description: { nodes: [] },
    operators: { list: () => Promise.resolve([]) },
  };
  const refusal = await service.access?.renewPasswords?.(context as never);
  const because = refusal?.kind === 'refused' ? refusal.because : '';
  const { line } = findCommand(because, 'enter the new password twice and then the old one');
  // `script` gives the prompts a terminal.
  const change = (from: string, to: string) =>
    lab.root(
      'etcd-1',
      `cat >/root/advice <<'END'\n${line}\nEND
for password in ${to} ${to} ${from}; do sleep 1; echo "$password"; done | script -qec 'sh /root/advice' /dev/null`,
    );
  expect(await change(stored, 'another')).toContain('Password updated');
  expect(await change('another', stored)).toContain('Password updated');
};

export const etcdScenarios = {
  'shrink the database': shrinkEtcd,
  'change the password of root': changeRootPassword,
  'remove a corrupt member': removeCorruptMember,
};
