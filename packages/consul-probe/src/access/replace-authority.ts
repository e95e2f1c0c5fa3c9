import type { RotationStep } from '@moult/service';
import { createHash, X509Certificate } from 'node:crypto';
import { listApplications } from './applications.js';
import {
  type AccessStore,
  type AuthorityReplacement,
  certificateOf,
  type Certificates,
  operatorSecretNames,
  readAuthorities,
  serverSecretNames,
  type ServerNamed,
  signingOf,
} from './secrets.js';

type Which = 'old' | 'new';

/** The state of the certificates at one stage of a CA rotation. */
interface State {
  /** The CA whose certificates servers accept. */
  readonly trusts: Which | 'both';
  /** The CA that signs applications' certificates. */
  readonly signs: Which;
  /** The CA that has signed the servers' certificates. */
  readonly certified: Which;
}

/**
 * The stages of a CA rotation, in order. Servers in adjacent stages accept each other, and every server loads a stage before the next is
 * written. Credentials that the new CA issues to an application work in every stage.
 */
const stages = {
  'authority-undone': { trusts: 'old', signs: 'old', certified: 'old' },
  'authority-trusted': { trusts: 'both', signs: 'old', certified: 'old' },
  'authority-signs': { trusts: 'both', signs: 'new', certified: 'old' },
  'authority-certified': { trusts: 'both', signs: 'new', certified: 'new' },
  'authority-alone': { trusts: 'new', signs: 'new', certified: 'new' },
} as const satisfies Readonly<Record<string, State>>;

type Stage = keyof typeof stages;

const order: readonly Stage[] = [
  'authority-undone',
  'authority-trusted',
  'authority-signs',
  'authority-certified',
  'authority-alone',
];

const says: Readonly<Record<Stage, string>> = {
  'authority-undone': 'servers trust only the old CA',
  'authority-trusted': 'servers trust the old and the new CA',
  'authority-signs':
    'the new CA signs for applications; servers trust both CAs, and still use certificates from the old one',
  'authority-certified': 'servers use certificates from the new CA, and still trust the old one',
  'authority-alone': 'servers trust only the new CA',
};

/** The next stage, or the previous one for `back`. Throws an Error for an unknown stage. Pure. */
export function authorityStageAfter(stage: string | null, direction: 'forward' | 'back'): string | null {
  if (stage === null && direction === 'back') return null;
  const at = order.indexOf(stageNamed(stage));
  return order[direction === 'forward' ? at + 1 : at - 1] ?? null;
}

/** Describes a stage for the operator. Pure. */
export function authorityStageSays(stage: string): string {
  return says[stageNamed(stage)];
}

/** Looks up a CA rotation stage by name. Null means that no rotation has begun, which equals the state after a rollback. */
function stageNamed(name: string | null): Stage {
  const found = name === null ? order[0] : order.find((one) => one === name);
  if (found !== undefined) return found;
  throw new Error(
    `"${String(name)}" is not a known stage of a CA rotation: a newer version of Moult started it`,
  );
}

/** The servers and helper functions needed to write the secrets of one stage of a CA rotation. */
interface Means {
  readonly servers: readonly ServerNamed[];
  readonly certificates: Certificates;
  /** Waits until a deleted secret can be created again. */
  readonly deleted: () => Promise<void>;
}

/**
 * Writes the secrets of a CA rotation stage. Safe to repeat after a kill. Returns `changed` if every server must restart before the next
 * stage.
 */
export async function writeAuthorityStage(
  stores: { readonly servers: AccessStore; readonly operators: AccessStore },
  { from, to }: RotationStep,
  { servers, certificates, deleted }: Means,
): Promise<'changed' | 'unchanged'> {
  if (to === null) {
    await settle(stores.operators, deleted);
    return 'unchanged';
  }
  const authorities = await prepare(stores.operators, certificates);
  const [has, wants]: [State, State] = [stages[stageNamed(from)], stages[stageNamed(to)]];
  if (wants.signs !== has.signs) {
    const next: AuthorityReplacement = { ...authorities, signs: wants.signs };
    await stores.operators.replace(operatorSecretNames.replacement, JSON.stringify(next));
  }
  if (wants.trusts !== has.trusts)
    await stores.servers.replace(serverSecretNames.authority, trusted(authorities, wants.trusts));
  if (wants.certified !== has.certified)
    for (const server of servers) {
      const pair = await certificates.issue(authorities[wants.certified], server);
      await stores.servers.replace(serverSecretNames.pair(server.name), pair);
    }
  return wants.trusts === has.trusts && wants.certified === has.certified ? 'unchanged' : 'changed';
}

/** Creates the new CA, but only once, because servers may already trust it. */
async function prepare(operators: AccessStore, certificates: Certificates): Promise<AuthorityReplacement> {
  const known = await readAuthorities(operators);
  if (typeof known !== 'string') return known;
  const made: AuthorityReplacement = { old: known, new: await certificates.newAuthority(), signs: 'old' };
  await operators.ensure(operatorSecretNames.replacement, () => JSON.stringify(made));
  return made;
}

/** Ends a CA rotation: keeps the CA that now signs certificates, and deletes the other CA's private key. */
async function settle(operators: AccessStore, deleted: Means['deleted']): Promise<void> {
  const authorities = await readAuthorities(operators);
  if (typeof authorities === 'string') return;
  const { authority, replacement } = operatorSecretNames;
  const signing = signingOf(authorities);
  const isThere = (await operators.list()).includes(authority);
  if (!isThere || (await operators.read([authority])).get(authority) !== signing) {
    // Delete rather than overwrite, because SSM keeps a parameter's earlier values.
    await operators.delete([authority]);
    await deleted();
    await operators.ensure(authority, () => signing);
  }
  await operators.delete([replacement]);
}

function trusted(authorities: AuthorityReplacement, trusts: State['trusts']): string {
  const named = trusts === 'both' ? (['old', 'new'] as const) : [trusts];
  return named.map((which) => certificateOf(authorities[which])).join('');
}

/** The CA that issues applications' certificates. */
export interface IssuingAuthority {
  /** The CA's key and certificate, as PEM. */
  readonly signing: string;
  /** The CA's id in access records: a prefix of its public key's SHA-256, which does not change when the CA is extended. */
  readonly name: string;
  /** The CA certificates that an application should trust. During a rotation this is both, so that a rollback also works. */
  readonly trusted: string;
}

/** Reads the CA that currently issues applications' certificates. */
export async function readIssuingAuthority({
  secrets,
  operators,
}: {
  readonly secrets: Pick<AccessStore, 'read'>;
  readonly operators: Pick<AccessStore, 'list' | 'read'>;
}): Promise<IssuingAuthority> {
  const authorities = await readAuthorities(operators);
  const signing = signingOf(authorities);
  const { authority } = serverSecretNames;
  return {
    signing,
    name: nameOf(signing),
    trusted:
      typeof authorities === 'string'
        ? ((await secrets.read([authority])).get(authority) ?? '')
        : trusted(authorities, 'both'),
  };
}

function nameOf(signing: string): string {
  const key = new X509Certificate(certificateOf(signing)).publicKey.export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(key).digest('hex').slice(0, 16);
}

/**
 * Lists the applications that the next CA rotation stage would lock out, because their certificates come from the CA that no longer signs.
 * Safety rule: they would reject the servers' next certificates, or the servers would reject theirs.
 */
export async function listOutdatedApplications(
  operators: Pick<AccessStore, 'list' | 'read'>,
  { from, to }: RotationStep,
): Promise<readonly string[]> {
  const [has, wants]: [State, State] = [stages[stageNamed(from)], stages[stageNamed(to)]];
  // Detect a stage that gives the servers certificates from the CA that also signs for applications. A rollback to the servers' old
  // certificates locks no application out, because credentials issued by the new CA trust both CAs.
  const isCertified = wants.certified !== has.certified && wants.certified === wants.signs;
  const authorities = await readAuthorities(operators);
  if (to === null || typeof authorities === 'string' || (wants.trusts === 'both' && !isCertified)) return [];
  const [old, signs] = [nameOf(authorities.old), nameOf(signingOf(authorities))];
  const applications = await listApplications(operators);
  return applications.filter(({ authority = old }) => authority !== signs).map(({ name }) => name);
}
