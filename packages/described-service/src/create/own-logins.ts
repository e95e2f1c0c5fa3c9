import type {
  AccessContext,
  AccessEnded,
  AccessGrant,
  AccessIssued,
  AccessRefused,
  AccessStep,
  AccessWanted,
  ApplicationLogin,
  ApplicationLogins,
  SecretStore,
} from '@moult/service';
import type { Applications } from '../format/creation-applications.js';
import type { Creation } from '../format/creation.js';
import { chooseLogin, refuseOutdated, refuseUnreachable } from './choose-login.js';
import {
  chooseGrant,
  describeGrant,
  generateLoginName,
  type Grant,
  grantPrefix,
  parseGrant,
  parseLogins,
  readGrants,
  warnOfOverlaps,
} from './login-grants.js';
import { type LoginSurvey, runLoginScript, surveyNodes } from './login-scripts.js';
import { generateSecret } from './secrets.js';
import {
  discardSharedPassword,
  forgetSharedGrants,
  isSharedLoginStored,
  issueSharedLogin,
  listSharedGrants,
  readEndpoints,
} from './shared-login.js';

/** `access end` takes this name for the shared login, so no application with an own login may have it. */
const sharedName = 'shared';

/** A standard SSM parameter holds 4 KB. */
const maxGrantBytes = 4_000;

const migrationCautions = [
  'Unlike the shared login, this one is limited, and may need other client settings.',
  'After a rollback to an image without logins for single applications, this login would be rejected.',
];

const endSharedStep: AccessStep = {
  says: 'The shared login still works. When no application needs it any more, end it',
  next: { command: 'access', args: `end ${sharedName}` },
};

/** Gives each application its own logins, through the scripts under `create.applications`. */
export class OwnLogins {
  readonly #service: string;
  readonly #creation: Creation;
  readonly #applications: Applications;

  constructor(service: string, creation: Creation, applications: Applications) {
    this.#service = service;
    this.#creation = creation;
    this.#applications = applications;
  }

  /** The operations on single logins, for restores and for `access end --earlier`. */
  readonly logins: ApplicationLogins = {
    grantPrefix,
    areIndependent: true,
    readPrefix: (record) => {
      const grant = parseGrant(record);
      return 'prefix' in grant ? grant.prefix : null;
    },
    list: async (context) => this.#listLogins(context, await this.#survey(context)),
    revoke: async (context, logins) => {
      const users = logins.map(({ id }) => id);
      await this.#revoke(context, await this.#survey(context), users);
    },
  };

  /** Lists the applications with own logins, and then those that have only the shared one. */
  async listGrants(operators: SecretStore): Promise<readonly AccessGrant[]> {
    const grants = await readGrants(operators);
    return [
      ...[...grants].map(([name, grant]) => describeGrant(this.#applications, name, grant)),
      ...(await listSharedGrants(operators)).filter(({ name }) => !grants.has(name)),
    ];
  }

  /** Issues an own login, or the shared one while a node's image has no others. */
  async issue(context: AccessContext, wanted: AccessWanted): Promise<AccessIssued | AccessRefused> {
    const survey = await this.#survey(context);
    const grants = await readGrants(context.operators);
    const hasShared = await this.#hasShared(context, survey);
    const choice = chooseLogin(survey, { hasShared, hasOwnLogins: grants.size > 0 });
    if (choice.kind === 'refused') return choice;
    if (choice.kind === 'shared') {
      const shared = await issueSharedLogin(this.#creation, context, wanted);
      if (shared.kind === 'issued') return { ...shared, steps: [choice.step] };
      return { ...refuseOutdated(survey), because: `${shared.because} ${choice.step.says}.` };
    }
    const { name } = wanted;
    const grant = chooseGrant(this.#applications, wanted, grants.get(name));
    const issued = findRequestProblem(wanted, grant) ?? (await this.#issueOwn(context, survey, name, grant));
    if (issued.kind === 'refused') return issued;
    const endEarlierStep = {
      says: `The earlier logins of ${name} keep working. When it uses the new one, revoke them`,
      next: { command: 'access', args: `end ${name} --earlier` },
    };
    return {
      ...issued,
      cautions: [...warnOfOverlaps(name, grant, grants), ...(hasShared ? migrationCautions : [])],
      steps: [...(grants.has(name) ? [endEarlierStep] : []), ...(hasShared ? [endSharedStep] : [])],
    };
  }

  /** Revokes all logins of an application, or the shared login. */
  async end(context: AccessContext, name: string): Promise<AccessEnded | AccessRefused> {
    const survey = await this.#survey(context);
    if (survey.offering.length === 0)
      return survey.outdated.length > 0 ? refuseOutdated(survey) : refuseUnreachable(survey);
    if (name === sharedName && this.#creation.login !== undefined) return this.#endShared(context, survey);
    const { operators } = context;
    const logins = await this.#listLogins(context, survey);
    const users = logins.filter(({ application }) => application === name).map(({ id }) => id);
    if (users.length === 0 && !(await readGrants(operators)).has(name)) return refuseUnknown(operators, name);
    await context.recordRevocation?.(users);
    await this.#revoke(context, survey, users);
    await operators.delete([grantPrefix + name]);
    return { kind: 'ended', steps: (await this.#hasShared(context, survey)) ? [endSharedStep] : [] };
  }

  /** Records in the store that a new cluster has no shared login, because the marker on a volume can be lost. */
  async recordFounding(context: AccessContext): Promise<void> {
    if (!(await isSharedLoginStored(this.#creation, context.secrets))) return;
    if ((await this.#survey(context)).isFoundedWithoutShared)
      await discardSharedPassword(this.#creation, context.secrets);
  }

  /** Safety rule: a shared login that was ended does not work in restored data. */
  async revokeEndedShared(context: AccessContext): Promise<void> {
    const { login } = this.#creation;
    if (login === undefined || (await isSharedLoginStored(this.#creation, context.secrets))) return;
    const survey = await this.#survey(context);
    if (!isWhollyOutdated(survey)) await this.#revoke(context, survey, [login.user ?? '']);
  }

  async #issueOwn(
    context: AccessContext,
    { offering }: LoginSurvey,
    name: string,
    grant: Grant,
  ): Promise<AccessIssued | AccessRefused> {
    const [user, password] = [generateLoginName(name), generateSecret()];
    const { files, addresses } = await readEndpoints(this.#creation, context);
    const variables = {
      MOULT_USER: user,
      MOULT_PREFIX: 'prefix' in grant ? grant.prefix : '',
      MOULT_POLICY: 'policy' in grant ? grant.policy : '',
    };
    const call = { script: 'issue', variables, password } as const;
    const result = await runLoginScript(this.#service, context.reach, offering, call);
    if (result.kind === 'refused') return result;
    await context.operators.replace(grantPrefix + name, JSON.stringify(grant));
    await forgetSharedGrants(context.operators, [name]);
    return {
      kind: 'issued',
      grant: describeGrant(this.#applications, name, grant),
      login: user,
      files: { ...files, user, password },
      addresses,
    };
  }

  /** Safety rule: the shared login is not ended while a node accepts no other, and only with consent if that may lock out an application. */
  async #endShared(context: AccessContext, survey: LoginSurvey): Promise<AccessEnded | AccessRefused> {
    if (survey.outdated.length > 0) return refuseOutdated(survey);
    const { secrets, operators } = context;
    const names = (await listSharedGrants(operators)).map(({ name }) => name);
    const risks = listLockoutRisks(names, survey);
    if (risks.length > 0)
      await context.requireConfirmation?.(`${risks.join(' ')} End the shared login for good?`);
    await discardSharedPassword(this.#creation, secrets);
    await this.#revoke(context, survey, [this.#creation.login?.user ?? '']);
    await forgetSharedGrants(operators, names);
    return {
      kind: 'ended',
      says: 'the shared login is revoked',
      steps: names.map((name) => ({
        says: `${name} has used it, and needs a login of its own`,
        next: { command: 'access', args: `issue ${name}` },
      })),
    };
  }

  async #listLogins({ reach }: AccessContext, survey: LoginSurvey): Promise<readonly ApplicationLogin[]> {
    if (isWhollyOutdated(survey)) return [];
    const result = await runLoginScript(this.#service, reach, requireOffering(survey), { script: 'list' });
    return result.kind === 'done' ? parseLogins(result.output) : [];
  }

  async #revoke({ reach }: AccessContext, survey: LoginSurvey, users: readonly string[]): Promise<void> {
    for (const user of users) {
      const call = { script: 'revoke', variables: { MOULT_USER: user } } as const;
      await runLoginScript(this.#service, reach, requireOffering(survey), call);
    }
  }

  async #hasShared({ secrets }: AccessContext, survey: LoginSurvey): Promise<boolean> {
    return !survey.isFoundedWithoutShared && (await isSharedLoginStored(this.#creation, secrets));
  }

  #survey({ reach }: AccessContext): Promise<LoginSurvey> {
    return surveyNodes(this.#service, reach);
  }
}

/** Safety rule: an unreachable node may have logins, so it never counts as outdated. */
function isWhollyOutdated({ offering, unreachable }: LoginSurvey): boolean {
  return offering.length === 0 && unreachable.length === 0;
}

/** An unreachable node does not refuse the revocation, because a leaked password must be revocable during an outage. */
function listLockoutRisks(sharing: readonly string[], { unreachable }: LoginSurvey): readonly string[] {
  const nodes = unreachable.map(({ node }) => node).join(', ');
  return [
    ...(sharing.length === 0 ? [] : [`These applications have no other login: ${sharing.join(', ')}.`]),
    ...(nodes === '' ? [] : [`These nodes are unreachable, and may accept no other login: ${nodes}.`]),
  ];
}

function requireOffering(survey: LoginSurvey): readonly string[] {
  if (survey.offering.length > 0) return survey.offering;
  throw new Error((isWhollyOutdated(survey) ? refuseOutdated : refuseUnreachable)(survey).because);
}

function findRequestProblem({ name, daysSaid }: AccessWanted, grant: Grant): AccessRefused | undefined {
  const rules: readonly (readonly [because: string, isBroken: boolean])[] = [
    [`The name ${sharedName} stands for the shared login. Choose another.`, name === sharedName],
    ['--days does not apply, because these logins do not expire.', daysSaid === true],
    [
      `The prefix or policy must have less than ${String(maxGrantBytes)} bytes.`,
      Buffer.byteLength(JSON.stringify(grant)) > maxGrantBytes,
    ],
  ];
  const [because] = rules.find(([, isBroken]) => isBroken) ?? [];
  return because === undefined ? undefined : { kind: 'refused', because };
}

async function refuseUnknown(operators: SecretStore, name: string): Promise<AccessRefused> {
  if (!(await listSharedGrants(operators)).some((grant) => grant.name === name))
    return { kind: 'refused', because: `${name} has no login.`, next: { command: 'access', args: 'list' } };
  const because = `${name} has the shared login, which can only be ended for all applications. First issue own logins to the others.`;
  return { kind: 'refused', because, next: { command: 'access', args: 'list' } };
}
