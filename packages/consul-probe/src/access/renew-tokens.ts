import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { ConsulAccessPlace } from './demand-token.js';
import { policyNames } from './policies.js';
import { operatorSecretNames, serverSecretNames } from './secrets.js';

/** The cluster's own tokens: the initial management token, and those of the servers' agents, Moult and operators. */
const setSchema = z.object({
  management: z.string(),
  agents: z.string(),
  moult: z.string(),
  operator: z.string(),
});

type TokenSet = z.infer<typeof setSchema>;

/** The name of the operator-only secret that holds the old and the new ACL tokens during a token rotation. */
const copiesName = 'renewal-tokens';
const copiesSchema = z.object({ old: setSchema, new: setSchema });

/**
 * Stores the new ACL tokens, or the old ones for a rollback. Both sets stay valid until {@link settleTokens} revokes one, so servers may
 * load either. Safe to repeat after a kill. Returns `changed` if every server must restart before that revocation, and `unchanged` if there
 * is no other set.
 */
export async function storeTokens(
  place: ConsulAccessPlace,
  which: 'new' | 'old',
): Promise<'changed' | 'unchanged'> {
  const { operators } = place;
  if (which === 'new') {
    const before = await readStoredTokens(place);
    // Generate the new set only once, because servers may already have loaded it before an interruption.
    await operators.ensure(copiesName, () => JSON.stringify({ old: before, new: newTokens() }));
  }
  const copies = await readCopies(place);
  if (copies === null) return 'unchanged';
  const [server = ''] = place.servers;
  const acl = await place.acl(server, copies.old.management);
  const wanted = copies[which];
  for (const name of setSchema.keyof().options)
    await acl.makeToken({ policy: policyNames[name], secret: wanted[name] });
  await store(place, wanted);
  return 'changed';
}

/**
 * Finishes a token rotation by revoking the old tokens, or the new ones after a rollback. Every server must first have loaded the tokens
 * that remain, because a leader recreates the initial management token that it was started with.
 */
export async function settleTokens(place: ConsulAccessPlace): Promise<void> {
  const copies = await readCopies(place);
  if (copies === null) return;
  const stored = await readStoredTokens(place);
  const [server = ''] = place.servers;
  const acl = await place.acl(server, stored.management);
  const kept = new Set(Object.values(stored));
  for (const secret of [copies.old, copies.new].flatMap((set) => Object.values(set))) {
    if (kept.has(secret)) continue;
    const accessor = await (await place.acl(server, secret)).ownAccessor();
    if (accessor !== null) await acl.deleteToken(accessor);
  }
  await place.operators.delete([copiesName]);
}

async function readCopies({
  operators,
}: Pick<ConsulAccessPlace, 'operators'>): Promise<z.infer<typeof copiesSchema> | null> {
  if (!(await operators.list()).includes(copiesName)) return null;
  return copiesSchema.parse(JSON.parse((await operators.read([copiesName])).get(copiesName) ?? 'null'));
}

async function readStoredTokens({ secrets, operators }: ConsulAccessPlace): Promise<TokenSet> {
  const { first, agent } = serverSecretNames;
  const { moult, operator } = operatorSecretNames;
  const [told, own] = [await secrets.read([first, agent]), await operators.read([moult, operator])];
  return {
    management: told.get(first) ?? '',
    agents: told.get(agent) ?? '',
    moult: own.get(moult) ?? '',
    operator: own.get(operator) ?? '',
  };
}

async function store({ secrets, operators }: ConsulAccessPlace, tokens: TokenSet): Promise<void> {
  await secrets.replace(serverSecretNames.first, tokens.management);
  await secrets.replace(serverSecretNames.agent, tokens.agents);
  await operators.replace(operatorSecretNames.management, tokens.management);
  await operators.replace(operatorSecretNames.moult, tokens.moult);
  await operators.replace(operatorSecretNames.operator, tokens.operator);
}

function newTokens(): TokenSet {
  return {
    management: randomUUID(),
    agents: randomUUID(),
    moult: randomUUID(),
    operator: randomUUID(),
  };
}
