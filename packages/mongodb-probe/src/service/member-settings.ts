import { type ClusterLayout, tryParseJson } from '@moult/service';
import { z } from 'zod';
import { port } from '../client/connect.js';
import { nodeTag } from '../client/replica-set.js';

type Node = ClusterLayout['nodes'][number];

/** The settings of a member. Further fields are kept. */
export interface MemberSettings {
  readonly votes?: number | undefined;
  readonly priority?: number | undefined;
  readonly hidden?: boolean | undefined;
  readonly secondaryDelaySecs?: number | undefined;
  readonly tags?: Readonly<Record<string, string>> | undefined;
}

/** A member in a replica set's configuration. */
export interface Member extends MemberSettings {
  readonly _id: number;
  readonly host: string;
}

const settingsSchema = z.looseObject({
  votes: z.number().optional(),
  priority: z.number().optional(),
  hidden: z.boolean().optional(),
  secondaryDelaySecs: z.number().optional(),
  tags: z.record(z.string(), z.string()).optional(),
});

/** The reply to `replSetGetConfig`. */
export const configReply: z.ZodType<{
  readonly config: { readonly version: number; readonly members: readonly Member[] };
}> = z.object({
  config: z.looseObject({
    version: z.number(),
    members: z.array(settingsSchema.extend({ _id: z.number(), host: z.string() })),
  }),
});

/** The prefix of the tags that hold a removed member's settings as JSON. The node's name follows. */
const savedPrefix = 'moult_saved_';

/** The fields that a rebuilt member does not get back: its run ends only when it holds the current data, and votes. */
const resetFields = ['_id', 'host', 'arbiterOnly', 'secondaryDelaySecs', 'votes'];

function formatHost({ serviceAddress }: Node): string {
  return `${serviceAddress}:${String(port)}`;
}

/**
 * Removes a node's member, and saves its settings in a tag of all others. Safety rule: one reconfiguration does both, so the settings
 * outlast a killed runner, an abort and the loss of another member. Pure.
 */
export function suspendMember(members: readonly Member[], node: Node): readonly Member[] {
  const old = members.find(({ host }) => host === formatHost(node));
  if (old === undefined) return members;
  const saved = JSON.stringify(omitKeys(omitSavedTags(old), (key) => resetFields.includes(key)));
  return members
    .filter((one) => one !== old)
    .map((one) => ({ ...one, tags: { ...one.tags, [savedPrefix + node.name]: saved } }));
}

/** Removes a node's member and its saved settings. Pure. */
export function dropMember(members: readonly Member[], node: Node): readonly Member[] {
  return members
    .filter(({ host }) => host !== formatHost(node))
    .map((one) => ({ ...one, tags: omitKeys(one.tags ?? {}, (key) => key === savedPrefix + node.name) }));
}

/** Adds a node's member with its saved settings, unless it exists, and then applies `settings` to it. Pure. */
export function putMember(
  members: readonly Member[],
  node: Node,
  settings: MemberSettings,
): readonly Member[] {
  const host = formatHost(node);
  if (members.some((one) => one.host === host))
    return members.map((one) => (one.host === host ? changeSettings(one, settings) : one));
  const added = placeMember(findSaved(members, node), node, findUnusedId(members));
  return [...dropMember(members, node), changeSettings(added, settings)];
}

/** The members of a restored cluster. Each node has the settings that the node of its name had in the backup. Pure. */
export function moveMembers(members: readonly Member[], nodes: readonly Node[]): readonly Member[] {
  const named = nameMembers(members, nodes);
  const moved = nodes.map((node, at) => {
    // A backup of another size shares some hosts, and MongoDB refuses to change their ids.
    const sameHost = members.find(({ host }) => host === formatHost(node));
    const old = sameHost ?? named.get(node.name) ?? findSaved(members, node);
    // Horizons name the addresses of the backup's cluster, and all members must have the same ones.
    // A delayed member would reject the restored logins until its delay has passed.
    const settings = omitKeys(
      omitSavedTags(old),
      (key) => key === 'horizons' || key === 'secondaryDelaySecs',
    );
    return placeMember(settings, node, sameHost?._id ?? findUnusedId(members) + at);
  });
  if (moved.some(({ priority = 1 }) => priority > 0)) return moved;
  // Only nodes that this cluster lacks were electable.
  const electable = { priority: 1, votes: 1, hidden: false };
  return moved.map((one, at) => (at === 0 ? { ...one, ...electable } : one));
}

/** The members by node. Those whose tag an operator has dropped are matched with the remaining nodes in order, if there are as many. */
function nameMembers(
  members: readonly Member[],
  nodes: readonly Node[],
): ReadonlyMap<string | undefined, Member> {
  const named = new Map(members.map((one) => [one.tags?.[nodeTag], one]));
  const untagged = members.filter(({ tags }) => tags?.[nodeTag] === undefined);
  const remaining = nodes.filter(({ name }) => !named.has(name));
  if (untagged.length === remaining.length)
    for (const [at, one] of untagged.entries()) named.set(remaining[at]?.name, one);
  return named;
}

/** MongoDB refuses a priority for a hidden member. */
function changeSettings(member: Member, settings: MemberSettings): Member {
  return { ...member, ...settings, ...(member.hidden === true && { priority: 0 }) };
}

function placeMember(settings: MemberSettings, node: Node, _id: number): Member {
  return { ...settings, _id, host: formatHost(node), tags: { ...settings.tags, [nodeTag]: node.name } };
}

function findUnusedId(members: readonly Member[]): number {
  return Math.max(...members.map(({ _id }) => _id)) + 1;
}

function findSaved(members: readonly Member[], { name }: Node): MemberSettings {
  const [saved = '{}'] = members.flatMap(({ tags }) => tags?.[savedPrefix + name] ?? []);
  const { data } = settingsSchema.safeParse(tryParseJson(saved));
  if (data === undefined) throw new Error(`the members' tag ${savedPrefix}${name} is damaged: remove it`);
  return data;
}

function omitSavedTags(settings: MemberSettings): Record<string, unknown> {
  return { ...settings, tags: omitKeys(settings.tags ?? {}, (key) => key.startsWith(savedPrefix)) };
}

function omitKeys<Value>(
  record: Readonly<Record<string, Value>>,
  isOmitted: (key: string) => boolean,
): Record<string, Value> {
  return Object.fromEntries(Object.entries(record).filter(([key]) => !isOmitted(key)));
}
