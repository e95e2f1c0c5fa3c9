import type { Ports } from '@moult/rolling-upgrade';
import type { Outcome, Plan } from '@moult/rolling-upgrade/internal';

/**
 * Makes a run obey its driver's `checkStart` for every node that returns with its old data. Safety rule: an image starts its service as soon
 * as it has the volume and the address, and also after a reboot, so those calls are guarded too.
 */
export function withStartChecks(ports: Ports, { moves, nodes }: Pick<Plan, 'moves' | 'nodes'>): Ports {
  const { belongings, guests, restarts, driver } = ports;
  const { checkStart } = driver;
  if (checkStart === undefined) return ports;
  const returning = nodes.filter(({ name }) =>
    moves.some(({ node, change, rebuild }) => node === name && change === 'return' && rebuild !== true),
  );
  const guard = async (
    key: 'address' | 'name' | 'volume',
    value: string,
    send: () => Promise<Outcome>,
  ): Promise<Outcome> => {
    const node = returning.find((one) => one[key] === value);
    const check = node === undefined ? null : await checkStart(node.name);
    return check === null || check.kind === 'done' ? send() : check;
  };
  return {
    ...ports,
    belongings: {
      detach: (effect, call) => belongings.detach(effect, call),
      snapshot: (effect, call) => belongings.snapshot(effect, call),
      attach: (effect, call) => guard('volume', effect.volume, () => belongings.attach(effect, call)),
      moveAddress: (effect, call) =>
        guard('address', effect.address, () => belongings.moveAddress(effect, call)),
    },
    ...(restarts && {
      restarts: {
        look: restarts.look.bind(restarts),
        snapshot: restarts.snapshot.bind(restarts),
        runScript: restarts.runScript.bind(restarts),
        control: (effect, call) => {
          const move = moves.find(({ from }) => from === effect.instance);
          // A healthy member that systemd restarts is not absent for long, and a stop starts nothing.
          const isHarmless =
            effect.kind === 'stop-units' || (effect.kind === 'restart-unit' && move?.down !== true);
          return guard('name', isHarmless ? '' : (move?.node ?? ''), () => restarts.control(effect, call));
        },
      },
    }),
    guests: {
      stopService: (effect, call) => guests.stopService(effect, call),
      mount: (effect, call) => guests.mount(effect, call),
      startService: (effect, call) => guard('name', effect.node, () => guests.startService(effect, call)),
      ...(guests.convertData && { convertData: guests.convertData.bind(guests) }),
    },
  };
}
