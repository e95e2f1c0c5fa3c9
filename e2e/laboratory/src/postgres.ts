import { poll } from '@moult/aws/internal';
import { connectToPostgres } from '@moult/postgres-probe/internal';
import type { WriteKey } from './application.js';
import type { Laboratory } from './laboratory.js';
import { settingsWith } from './settings.js';

/** Engine settings for PostgreSQL. The bake time must exceed the time that a standby takes to notice a lost leader. */
export const postgresSettings: string = settingsWith({ bakeMs: 10_000, canaryBakeMs: 10_000 });

/** Writes as the superuser. */
export const writeToPostgres: WriteKey = async (reach, { node, key }) => {
  await (await connectToPostgres(reach, node)).writeKey({ key, value: 'written' });
  return 'written';
};

/** Each member's version, and which of these keys it lacks. */
export async function observePostgres(
  lab: Laboratory,
  keys: readonly string[] = [],
): Promise<readonly (readonly [version: string, missing: readonly string[]])[]> {
  await using opened = await lab.openForObservation();
  return await Promise.all(
    opened.reach.nodes.map(async (node) => {
      const member = await connectToPostgres(opened.reach, node);
      const { version } = await member.status();
      const found = new Set((await member.readKeys('')).map(({ key }) => key));
      return [version, keys.filter((key) => !found.has(key))] as const;
    }),
  );
}

/** Timeout for a three-node cluster to initialize again (ms), sufficient on a busy host. */
const foundedMs = 120_000;

/**
 * Deletes all data and reinitializes the cluster with an older major version of PostgreSQL. The instances have both versions installed, so
 * this is the state of an upgrade just before the data conversion.
 */
export async function reinitializeCluster(lab: Laboratory, major: number): Promise<void> {
  const nodes = (await lab.describe()).nodes.map(({ name }) => name);
  const all = (command: string): Promise<unknown> =>
    Promise.all(nodes.map((node) => lab.root(node, command)));
  const [first = ''] = nodes;
  const own = `/run/etcd/secrets/server-${first}`;
  await all('systemctl stop postgres.service');
  await lab.root(
    first,
    `ETCDCTL_API=3 etcdctl --endpoints https://127.0.0.1:2379 --cacert /run/etcd/secrets/client-ca \
      --cert ${own} --key ${own} del --prefix /service/`,
  );
  await all(`cd /var/lib/moult/data/postgres && rm -rf ./* && echo ${String(major)} >major
    chown postgres:postgres major && systemctl start postgres.service`);
  await using opened = await lab.openForObservation();
  await poll(
    async () => {
      const answers = (await opened.observationPorts.driver.look(nodes)).members.map(({ answer }) => answer);
      // A standby accepts reads several seconds before Patroni makes it synchronous, and only then may it become the leader.
      const isReady = answers.every(
        (one) =>
          one.kind === 'answered' &&
          one.healthy &&
          one.mayLead === true &&
          one.version.startsWith(`${String(major)}.`),
      );
      return isReady
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: JSON.stringify(answers) };
    },
    { what: `PostgreSQL ${String(major)}`, everyMs: 500, deadlineMs: foundedMs },
  );
}

/** Runs SQL as the superuser on a node, and returns one row per line. */
export function askPostgres(lab: Laboratory, node: string, statement: string): Promise<string> {
  return lab.root(
    node,
    `sudo -u postgres psql -X -q -A -t -v ON_ERROR_STOP=1 -h /run/postgres <<'STATEMENT'\n${statement}\nSTATEMENT`,
  );
}

/** The node whose PostgreSQL is the primary. */
export async function findPostgresPrimary(lab: Laboratory): Promise<string> {
  for (const { name } of (await lab.describe()).nodes)
    if ((await askPostgres(lab, name, 'select pg_is_in_recovery()').catch(() => '')) === 'f') return name;
  throw new Error('no member takes writes');
}

/** Timeout for converting or restoring a small database (ms). */
const convertedMs = 300_000;

/**
 * Runs a data conversion action (check, convert, copy or restore) on a node as an upgrade would, and waits for it. Returns `done`, or the
 * end of its log if it failed.
 */
export async function convertData(
  lab: Laboratory,
  node: string,
  order: readonly [act: string, version: string],
): Promise<string> {
  const unit = `moult-data-${order[0]}`;
  await lab.root(
    node,
    `systemd-run -q --no-block --unit=${unit} --property=Type=oneshot --property=RemainAfterExit=yes \
      /usr/lib/moult/convert-data ${order.join(' ')}`,
  );
  const state = await poll<string>(
    async () => {
      const seen = await lab.root(node, `systemctl show -p ActiveState --value ${unit}`);
      return seen === 'activating' ? { kind: 'not-yet', because: seen } : { kind: 'done', value: seen };
    },
    { what: `${node} to ${order[0]} its data`, everyMs: 500, deadlineMs: convertedMs },
  );
  const words = await lab.root(
    node,
    `journalctl -q _SYSTEMD_UNIT=${unit}.service -o cat --no-pager | tail -n 3; systemctl stop ${unit}; systemctl reset-failed ${unit} || :`,
  );
  return state === 'active' ? 'done' : words;
}
