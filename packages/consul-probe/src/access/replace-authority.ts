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

/** What holds at a stage. */
interface State {
  /** Whose certificates servers accept. */
  readonly trusts: Which | 'both';
  /** Whose certificates applications are issued. */
  readonly signs: Which;
  /** Whose certificates servers have. */
  readonly certified: Which;
}

/**
 * The stages in their order. Whatever two neighbours have read of them, they accept each other; every server has read one before the next is
 * written. An application that was issued anything since the new authority signs has files for all of them.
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
  'authority-undone': 'servers trust only the old authority',
  'authority-trusted': 'servers trust the old and the new authority',
  'authority-signs':
    'access issue gives certificates of the new authority; servers trust both, and have certificates of the old one',
  'authority-certified': 'servers have certificates of the new authority, and still trust the old one',
  'authority-alone': 'servers trust only the new authority',
};

/** The stage after one. `back`: towards the old authority. Throws an Error for a stage that this version does not know. Pure. */
export function authorityStageAfter(stage: string | null, direction: 'forward' | 'back'): string | null {
  if (stage === null && direction === 'back') return null;
  const at = order.indexOf(stageNamed(stage));
  return order[direction === 'forward' ? at + 1 : at - 1] ?? null;
}

/** A stage in words. Pure. */
export function authorityStageSays(stage: string): string {
  return says[stageNamed(stage)];
}

/** Before a replacement everything is as after one that was undone. */
function stageNamed(name: string | null): Stage {
  const found = name === null ? order[0] : order.find((one) => one === name);
  if (found !== undefined) return found;
  throw new Error(
    `"${String(name)}" is no stage of another authority: a newer version of Moult has begun it`,
  );
}

/** How a stage is written. */
interface Means {
  readonly servers: readonly ServerNamed[];
  readonly certificates: Certificates;
  /** Waits until a secret that was deleted can be made again. */
  readonly deleted: () => Promise<void>;
}

/**
 * Writes what servers and operators read at a stage. Killed anywhere, it is called again with the same step. `changed`: every server has to
 * start anew before the next one.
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

/** The new authority, made once: servers may have read of it already. */
async function prepare(operators: AccessStore, certificates: Certificates): Promise<AuthorityReplacement> {
  const known = await readAuthorities(operators);
  if (typeof known !== 'string') return known;
  const made: AuthorityReplacement = { old: known, new: await certificates.newAuthority(), signs: 'old' };
  await operators.ensure(operatorSecretNames.replacement, () => JSON.stringify(made));
  return made;
}

/** Keeps the authority that signs, and no key of the other one. */
async function settle(operators: AccessStore, deleted: Means['deleted']): Promise<void> {
  const authorities = await readAuthorities(operators);
  if (typeof authorities === 'string') return;
  const { authority, replacement } = operatorSecretNames;
  const signing = signingOf(authorities);
  const isThere = (await operators.list()).includes(authority);
  if (!isThere || (await operators.read([authority])).get(authority) !== signing) {
    // Not overwritten: earlier values of a secret can be read as long as it exists.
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

/** By what an application is issued its files. */
export interface IssuingAuthority {
  /** Its key and certificate, PEM. */
  readonly signing: string;
  /** By what it is known in records: the beginning of its public key's SHA-256. It stays when its certificate gets a new end. */
  readonly name: string;
  /** Certificates by which the application knows the servers, whether a replacement of the authority goes on or back. */
  readonly trusted: string;
}

/** Reads what an application is issued by now. */
export async function issuingAuthority({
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
 * Safety rule: names of applications that this step would shut out, because their files are of the authority that signs no longer: they
 * would refuse the servers' next certificates, or servers theirs.
 */
export async function outdatedApplications(
  operators: Pick<AccessStore, 'list' | 'read'>,
  { from, to }: RotationStep,
): Promise<readonly string[]> {
  const [has, wants]: [State, State] = [stages[stageNamed(from)], stages[stageNamed(to)]];
  // On the way back servers may have their old certificates at once: files since the new authority signs are good for both.
  const isCertified = wants.certified !== has.certified && wants.certified === wants.signs;
  const authorities = await readAuthorities(operators);
  if (to === null || typeof authorities === 'string' || (wants.trusts === 'both' && !isCertified)) return [];
  const [old, signs] = [nameOf(authorities.old), nameOf(signingOf(authorities))];
  const applications = await listApplications(operators);
  return applications.filter(({ authority = old }) => authority !== signs).map(({ name }) => name);
}
