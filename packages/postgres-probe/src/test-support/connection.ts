import { once } from 'node:events';
import { connect } from 'node:net';
import { etcdSecretNames } from '@moult/etcd-probe/internal';
import { type ClusterConnection, CommandFailed, type ConfiguredSettings, poll } from '@moult/service';
import { passwordNames } from '../client/member.js';
import { clusterSettings } from '../settings/cluster-settings.js';
import type { Cluster } from './cluster.js';
import { password } from './member.js';

/** The containers have no `setsid`, `setpriv` or `env`, so a script runs as `postgres` from its start. */
const withoutUserSwitch = `setsid() { shift; "$@"; }
setpriv() { shift 4; "$@"; }
env() (
  while :; do
    case $1 in
    -i) shift ;;
    -C) cd "$2" && shift 2 ;;
    *=*) export "$1" && shift ;;
    *) exec "$@" ;;
    esac
  done
)`;

/** Connects to the containers as Moult does to the nodes of a cluster that it has created. */
export function connectTo(cluster: Cluster): ClusterConnection {
  const secrets = new Map<string, string>([
    ...Object.values(passwordNames).map((name) => [name, password] as const),
    [etcdSecretNames.clientAuthority, cluster.member('pg-1').spec.certificate.cert],
  ]);
  return {
    nodes: cluster.members.map(({ spec }) => spec.node),
    now: Date.now,
    secrets: () => Promise.resolve(secrets),
    forward: (node, port) =>
      Promise.resolve(async () => {
        const socket = connect(port, cluster.member(node).spec.address);
        await once(socket, 'connect');
        return socket;
      }),
    run: async (node, { text }) => {
      const command = ['/bin/sh', '-c', `${withoutUserSwitch}\n${text}`];
      const {
        exitCode: code,
        stdout,
        stderr,
      } = await cluster.member(node).started.exec(command, { user: 'postgres' });
      return { code, stdout, stderr };
    },
  };
}

/** Performs the steps of a change of settings, each on a healthy cluster, and returns their descriptions. */
export async function applySettings(
  cluster: Cluster,
  settings: ConfiguredSettings,
): Promise<readonly string[]> {
  const steps: string[] = [];
  const findStep = async (): ReturnType<typeof clusterSettings.findStep> => {
    await cluster.settled(2);
    return clusterSettings.findStep(connectTo(cluster), settings);
  };
  for (;;) {
    const step = await poll(async () => ({ kind: 'done', value: await findStep() }), {
      what: 'the next step',
      everyMs: 500,
      deadlineMs: 60_000,
      isFatal: (error) => error instanceof CommandFailed,
    });
    if (step === null) return steps;
    if (steps.push(step.says) > 9) throw new Error(`the steps do not end: ${steps.join('; ')}`);
    await step.perform();
  }
}
