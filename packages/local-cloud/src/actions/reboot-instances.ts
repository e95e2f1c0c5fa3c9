import type { Context } from '../context.js';
import { omit } from '../model/omit.js';
import { rootOf } from '../model/store.js';
import { ids, requiredList } from '../protocol/params.js';
import { defineAction, done, type Action } from './action.js';
import { findInstances } from './find.js';
import { requireState } from './transition.js';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_RebootInstances.html; the state stays `running` throughout. */
export const rebootInstances: Action = defineAction({
  name: 'RebootInstances',
  params: { InstanceId: requiredList(ids.instance) },
  check: (context, params) => {
    requireState(findInstances(context, params.InstanceId), ['running'], 'rebooted');
  },
  run(context, params) {
    for (const { id } of findInstances(context, params.InstanceId)) {
      context.work.queue(id, `reboot ${id}`, () => reboot(context, id));
    }
    return done;
  },
});

/** Reboots an instance. If its operating system had already failed to boot, failing again is not an error and the state stays `running`. */
async function reboot({ store, host }: Context, id: string): Promise<void> {
  if (store.instances.get(id)?.systemDown !== true) {
    await host.machines.reboot(id);
    return;
  }
  if (rootOf(store, id) === undefined) return;
  await host.machines.reboot(id).then(
    () => store.instances.change(id, (instance) => omit(instance, 'systemDown')),
    () => undefined,
  );
}
