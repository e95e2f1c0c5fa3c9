import type { Effect, GroupEffect } from '../journal/effect.js';
import type { Outcome } from './outcome.js';
import type { Call } from './call.js';
import type { EffectOf, Ports } from './ports.js';

type Send<Kind extends Effect['kind']> = (
  ports: Ports,
  effect: EffectOf<Kind>,
  call: Call,
) => Promise<Outcome>;

function refuse(what: string): Promise<Outcome> {
  return Promise.resolve({ kind: 'refused', because: `this program cannot ${what}` });
}

const noRoots = refuse('replace root volumes');
const noConversion = refuse('convert data');
const noRebuild = refuse('rebuild a member');
const noRestarts = refuse('restart a member');
const noResize = refuse('resize a cluster');

function changeGroup({ scalingGroup }: Ports, effect: GroupEffect, call: Call): Promise<Outcome> {
  return scalingGroup?.change(effect, call) ?? refuse('change an Auto Scaling group');
}

/** The port method that performs each kind of effect. */
const senders: { readonly [Kind in Effect['kind']]: Send<Kind> } = {
  launch: ({ machines }, effect, call) => machines.launch(effect, call),
  'stop-instance': ({ machines }, effect, call) => machines.stop(effect, call),
  terminate: ({ machines }, effect, call) => machines.terminate(effect, call),
  'detach-volume': ({ belongings }, effect, call) => belongings.detach(effect, call),
  'attach-volume': ({ belongings }, effect, call) => belongings.attach(effect, call),
  'snapshot-volume': ({ belongings }, effect, call) => belongings.snapshot(effect, call),
  'move-address': ({ belongings }, effect, call) => belongings.moveAddress(effect, call),
  'stop-service': ({ guests }, effect, call) => guests.stopService(effect, call),
  'mount-volume': ({ guests }, effect, call) => guests.mount(effect, call),
  'start-service': ({ guests }, effect, call) => guests.startService(effect, call),
  'convert-data': ({ guests }, effect, call) => guests.convertData?.(effect, call) ?? noConversion,
  'rebuild-member': ({ rebuildMember }, effect, call) => rebuildMember?.(effect, call) ?? noRebuild,
  'change-member': ({ changeMember }, effect, call) => changeMember?.(effect, call) ?? noResize,
  'service-call': ({ driver }, effect, call) =>
    driver.sendCall?.(effect, call) ?? refuse(`send the call ${effect.name}`),
  'hand-over': ({ driver }, { from, to }, call) => driver.transferLeadership(from, to, call),
  'save-snapshot': ({ driver }, { plan, node }, call) => driver.saveSnapshot(plan, node, call),
  'set-guard': ({ driver }, { found }, call) => driver.setGuard(found, call),
  'snapshot-root': ({ roots }, effect, call) => roots?.snapshot(effect, call) ?? noRoots,
  'replace-root': ({ roots }, effect, call) => roots?.replace(effect, call) ?? noRoots,
  'remove-root': ({ roots }, effect, call) => roots?.remove(effect, call) ?? noRoots,
  'restart-unit': ({ restarts }, effect, call) => restarts?.control(effect, call) ?? noRestarts,
  'stop-units': ({ restarts }, effect, call) => restarts?.control(effect, call) ?? noRestarts,
  'start-units': ({ restarts }, effect, call) => restarts?.control(effect, call) ?? noRestarts,
  reboot: ({ restarts }, effect, call) => restarts?.control(effect, call) ?? noRestarts,
  'snapshot-instance': ({ restarts }, effect, call) => restarts?.snapshot(effect, call) ?? noRestarts,
  'run-script': ({ restarts }, effect, call) => restarts?.runScript(effect, call) ?? noRestarts,
  'enter-standby': changeGroup,
  'exit-standby': changeGroup,
  'complete-hooks': changeGroup,
  'terminate-in-group': changeGroup,
  'resume-process': changeGroup,
  'resize-group': changeGroup,
  'remove-peer': changeGroup,
  'restore-guard': ({ driver }, { settings }, call) => driver.restoreGuard(settings, call),
};

/** Dispatches an effect to its port, without any policy of its own. */
export function perform(ports: Ports, effect: Effect, call: Call): Promise<Outcome> {
  const send = senders[effect.kind] as Send<Effect['kind']>;
  return send(ports, effect, call);
}
