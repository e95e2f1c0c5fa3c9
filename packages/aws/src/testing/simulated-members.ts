import type { ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import type { Effect, EffectOf } from '@moult/rolling-upgrade/internal';
import type { World } from '@moult/rolling-upgrade/simulator';
import type { ClusterSite } from '../ec2/cluster.js';
import { mountScript } from '../guest/scripts/mount.js';
import { startServiceScript } from '../guest/scripts/start-service.js';
import { statusScript } from '../guest/scripts/status.js';
import { stopServiceScript } from '../guest/scripts/stop-service.js';
import type { connect } from '../ssh/connect.js';
import type { Machine } from './simulated-ec2-rows.js';

/** Fake SSH sessions that translate the adapters' scripts into effects on the simulated cloud. */
export function simulatedSessions(world: World, site: ClusterSite): typeof connect {
  return (target) => {
    const machine = world.cloud.machines.get(target.name);
    if (machine?.state !== 'running') return Promise.reject(new Error('connection refused'));
    return Promise.resolve({
      target,
      exec: (command, { input }) => {
        const stdout = JSON.stringify(answerTo(String(input), command, machine, { world, site }));
        return Promise.resolve({ ended: { kind: 'exited', code: 0 }, stdout, stderr: '' });
      },
      forward: () => Promise.reject(new Error('simulated members are queried without a connection')),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    });
  };
}

interface Place {
  readonly world: World;
  readonly site: ClusterSite;
}

function answerTo(script: string, command: string, machine: Machine, { world, site }: Place): object {
  const { id: instance, node } = machine;
  const volume = site.nodes.find(({ name }) => name === node)?.volumeId ?? '';
  const carry = (effect: Effect): object => world.carryOut(effect, { token: '' });
  if (script === stopServiceScript) return carry({ kind: 'stop-service', instance, volume });
  const words = command.replaceAll("'", '').split(' ');
  if (script === startServiceScript) {
    const mode = words.at(-2) as EffectOf<'start-service'>['mode'];
    return carry({ kind: 'start-service', instance, node, mode });
  }
  if (script === mountScript) {
    const { cluster } = site;
    const format = words.includes('if-blank') ? 'if-blank' : 'never';
    return carry({ kind: 'mount-volume', volume, instance, node, cluster, format });
  }
  if (script !== statusScript) throw new Error('A simulated machine does not know this script.');
  const { answer } = world.cloud.guest(instance);
  if (answer.kind === 'silent') return answer;
  const { imageTest, service, addresses, volume: mounted } = answer;
  const { environment } = site;
  return {
    imageTest,
    service,
    addresses,
    volume: mounted.kind === 'mounted' ? { ...mounted, environment } : mounted,
  };
}

/** Connects to a node's member; rejects if it is unreachable. */
export type MemberConnector = (node: string) => Promise<unknown>;

/** A driver for the simulated service. It reaches each member through `wayTo`, and gives each its own copy of the voter list. */
export function simulatedDriver(world: World, rules: ServiceRules, wayTo: MemberConnector): ServiceDriver {
  const carry = (effect: Effect) => Promise.resolve(world.carryOut(effect, { token: '' }));
  return {
    rules,
    look: async (nodes) => {
      const ways = await Promise.allSettled(nodes.map(wayTo));
      const seen = world.service.look(nodes);
      const members = seen.members.map((member, at) => {
        if (ways[at]?.status === 'rejected')
          return { ...member, answer: { kind: 'silent', because: 'there is no route to the host' } } as const;
        const { answer } = member;
        return answer.kind === 'silent'
          ? member
          : { ...member, answer: { ...answer, voters: [...answer.voters] } };
      });
      return { ...seen, members };
    },
    transferLeadership: (from, to) => carry({ kind: 'hand-over', from, to }),
    saveSnapshot: (plan, node) => carry({ kind: 'save-snapshot', plan, node }),
    setGuard: (found) => carry({ kind: 'set-guard', found }),
    restoreGuard: (settings) => carry({ kind: 'restore-guard', settings }),
  };
}
