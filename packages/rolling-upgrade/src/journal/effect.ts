import { z } from 'zod';
import type { PendingUndo } from '../model/service-call.js';

/** The source from which a new root volume is created. */
export type RootSource =
  | { readonly kind: 'image'; readonly image: string }
  | { readonly kind: 'snapshot'; readonly snapshot: string }
  /** An earlier root volume of the same instance, attached again. */
  | { readonly kind: 'volume'; readonly volume: string };

/** A change to an Auto Scaling group, or to the members in it. Only `exit-standby` and `resize-group` change the group's sizes. */
export type GroupEffect =
  | { readonly kind: 'enter-standby'; readonly instance: string }
  | { readonly kind: 'exit-standby'; readonly instance: string }
  /** Ends the launch hooks at which an instance waits. With `ABANDON`, its group terminates it. */
  | { readonly kind: 'complete-hooks'; readonly instance: string; readonly result: 'ABANDON' | 'CONTINUE' }
  | { readonly kind: 'terminate-in-group'; readonly instance: string }
  /** Suspends every other process, and then resumes this one. */
  | { readonly kind: 'resume-process'; readonly process: 'Launch' | 'Terminate' }
  | { readonly kind: 'resize-group'; readonly min: number; readonly desired: number }
  /** Removes the peer at an address from the cluster. With `instance`, it also stops the member that runs there. */
  | { readonly kind: 'remove-peer'; readonly address: string; readonly instance?: string };

/**
 * A change to the infrastructure or the service, as plain data. Every effect is idempotent. `root` names the instance's current root
 * volume, and is set only under `replace-root-volume`, where SSH host keys are pinned per root volume.
 */
export type Effect =
  | {
      readonly kind: 'launch';
      readonly node: string;
      readonly zone: string;
      readonly image: string;
      readonly template: string;
      readonly templateVersion: number;
      /** Set if requested explicitly. Defaults to the template's type, or to the type that the node's previous instance was resized to. */
      readonly instanceType?: string;
    }
  | {
      readonly kind: 'stop-service';
      readonly instance: string;
      readonly volume: string;
      readonly root?: string;
      /**
       * Makes the call return without waiting for the service to stop, so that several nodes can stop in parallel. The call is repeated
       * until the service has stopped.
       */
      readonly background?: true;
    }
  | { readonly kind: 'stop-instance'; readonly instance: string }
  | { readonly kind: 'detach-volume'; readonly volume: string; readonly instance: string }
  | { readonly kind: 'move-address'; readonly address: string; readonly instance: string }
  | {
      readonly kind: 'snapshot-volume';
      readonly volume: string;
      readonly plan: string;
      /** Requests a new snapshot even if the volume already has one for this plan. */
      readonly per?: 'attempt';
    }
  | { readonly kind: 'attach-volume'; readonly volume: string; readonly instance: string }
  | {
      readonly kind: 'mount-volume';
      readonly volume: string;
      readonly instance: string;
      readonly node: string;
      readonly cluster: string;
      readonly format: 'if-blank' | 'never';
      readonly root?: string;
    }
  | {
      readonly kind: 'start-service';
      readonly instance: string;
      readonly node: string;
      readonly mode: 'form' | 'rejoin';
      readonly root?: string;
    }
  | {
      readonly kind: 'snapshot-root';
      readonly volume: string;
      readonly instance: string;
      readonly plan: string;
    }
  | {
      readonly kind: 'replace-root';
      readonly instance: string;
      /** The root volume to replace, which is kept. Omitted if the instance has none. */
      readonly volume?: string;
      readonly by: RootSource;
    }
  | { readonly kind: 'remove-root'; readonly volume: string }
  /** Restarts the member's unit, unless that has happened since its start `start`. */
  | { readonly kind: 'restart-unit'; readonly instance: string; readonly start: string }
  /** Stops or starts the units of the member and its companions. The volumes stay mounted. */
  | { readonly kind: 'stop-units'; readonly instance: string }
  | { readonly kind: 'start-units'; readonly instance: string }
  | { readonly kind: 'snapshot-instance'; readonly instance: string; readonly plan: string }
  | {
      readonly kind: 'run-script';
      readonly instance: string;
      readonly digest: string;
      readonly version: string;
    }
  /** Reboots the instance, unless that has happened since its boot `boot`. */
  | { readonly kind: 'reboot'; readonly instance: string; readonly boot: string }
  | { readonly kind: 'terminate'; readonly instance: string }
  | GroupEffect
  | {
      readonly kind: 'convert-data';
      readonly act: 'check' | 'convert' | 'copy' | 'restore';
      readonly instance: string;
      readonly node: string;
      /** The version that the data should have afterwards. */
      readonly version: string;
      /** The nodes to process after this one. */
      readonly then: readonly string[];
    }
  | { readonly kind: 'rebuild-member'; readonly instance: string; readonly node: string }
  | {
      readonly kind: 'change-member';
      /** `finish` names the last node that stays. */
      readonly act: 'add' | 'promote' | 'remove' | 'finish';
      readonly node: string;
    }
  | ({
      readonly kind: 'service-call';
      readonly act: 'save' | 'send' | 'undo';
      /** On an undo: the call after which the member stopped answering. */
      readonly silencedBy?: string;
    } & PendingUndo)
  | { readonly kind: 'hand-over'; readonly from: string; readonly to: string }
  | { readonly kind: 'save-snapshot'; readonly plan: string; readonly node: string }
  | { readonly kind: 'set-guard'; readonly found: Readonly<Record<string, string>> }
  | { readonly kind: 'restore-guard'; readonly settings: Readonly<Record<string, string>> };

/** The journaled result of an effect, such as an instance id or a snapshot's index. It must be small, and contain no secret. */
export type Result = Readonly<Record<string, string | number>>;

const id = z.string().min(1);
const root = id.exactOptional();
const settings = z.record(z.string(), z.string());

/** Validates an {@link Effect} from a journal. */
export const effectSchema: z.ZodType<Effect> = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('launch'),
    node: id,
    zone: id,
    image: id,
    template: id,
    templateVersion: z.int(),
    instanceType: id.exactOptional(),
  }),
  z.strictObject({
    kind: z.literal('stop-service'),
    instance: id,
    volume: id,
    root,
    background: z.literal(true).exactOptional(),
  }),
  z.strictObject({ kind: z.literal('stop-instance'), instance: id }),
  z.strictObject({ kind: z.literal('detach-volume'), volume: id, instance: id }),
  z.strictObject({ kind: z.literal('move-address'), address: id, instance: id }),
  z.strictObject({
    kind: z.literal('snapshot-volume'),
    volume: id,
    plan: id,
    per: z.literal('attempt').exactOptional(),
  }),
  z.strictObject({ kind: z.literal('attach-volume'), volume: id, instance: id }),
  z.strictObject({
    kind: z.literal('mount-volume'),
    volume: id,
    instance: id,
    node: id,
    cluster: id,
    format: z.enum(['if-blank', 'never']),
    root,
  }),
  z.strictObject({
    kind: z.literal('start-service'),
    instance: id,
    node: id,
    mode: z.enum(['form', 'rejoin']),
    root,
  }),
  z.strictObject({ kind: z.literal('snapshot-root'), volume: id, instance: id, plan: id }),
  z.strictObject({
    kind: z.literal('replace-root'),
    instance: id,
    volume: id.exactOptional(),
    by: z.discriminatedUnion('kind', [
      z.strictObject({ kind: z.literal('image'), image: id }),
      z.strictObject({ kind: z.literal('snapshot'), snapshot: id }),
      z.strictObject({ kind: z.literal('volume'), volume: id }),
    ]),
  }),
  z.strictObject({ kind: z.literal('remove-root'), volume: id }),
  z.strictObject({ kind: z.literal('restart-unit'), instance: id, start: id }),
  z.strictObject({ kind: z.literal('stop-units'), instance: id }),
  z.strictObject({ kind: z.literal('start-units'), instance: id }),
  z.strictObject({ kind: z.literal('snapshot-instance'), instance: id, plan: id }),
  z.strictObject({ kind: z.literal('run-script'), instance: id, digest: id, version: id }),
  z.strictObject({ kind: z.literal('reboot'), instance: id, boot: id }),
  z.strictObject({ kind: z.literal('terminate'), instance: id }),
  z.strictObject({
    kind: z.literal(['enter-standby', 'exit-standby', 'terminate-in-group']),
    instance: id,
  }),
  z.strictObject({
    kind: z.literal('complete-hooks'),
    instance: id,
    result: z.enum(['ABANDON', 'CONTINUE']),
  }),
  z.strictObject({ kind: z.literal('resume-process'), process: z.enum(['Launch', 'Terminate']) }),
  z.strictObject({ kind: z.literal('resize-group'), min: z.int(), desired: z.int() }),
  z.strictObject({ kind: z.literal('remove-peer'), address: id, instance: id.exactOptional() }),
  z.strictObject({
    kind: z.literal('convert-data'),
    act: z.enum(['check', 'convert', 'copy', 'restore']),
    instance: id,
    node: id,
    version: id,
    then: z.array(id),
  }),
  z.strictObject({ kind: z.literal('rebuild-member'), instance: id, node: id }),
  z.strictObject({
    kind: z.literal('change-member'),
    act: z.enum(['add', 'promote', 'remove', 'finish']),
    node: id,
  }),
  z.strictObject({
    kind: z.literal('service-call'),
    act: z.enum(['save', 'send', 'undo']),
    name: id,
    node: id.exactOptional(),
    saved: z.string().exactOptional(),
    silencedBy: id.exactOptional(),
  }),
  z.strictObject({ kind: z.literal('hand-over'), from: id, to: id }),
  z.strictObject({ kind: z.literal('save-snapshot'), plan: id, node: id }),
  z.strictObject({ kind: z.literal('set-guard'), found: settings }),
  z.strictObject({ kind: z.literal('restore-guard'), settings }),
]);

/** Validates a {@link Result} from a journal. */
export const resultSchema: z.ZodType<Result> = z.record(z.string(), z.union([z.string(), z.number()]));
