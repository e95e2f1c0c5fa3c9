import type { Mutation } from '../mutation.js';

const create = 'packages/described-service/src/create';
const tests = `${create}/own-logins.test.ts`;
const kafka = 'packages/described-service/descriptions/kafka/logins.py';
const kafkaTests = 'packages/described-service/src/kafka-logins.test.ts';
const prepareNode = 'images/guest/described/files/prepare-node';
const nodeTests = 'images/guest/src/described-scripts.test.ts';
const rotation = 'packages/operator/src/commands/access/end-earlier-logins.ts';
const rotationTests = 'packages/operator/src/commands/access/end-earlier-logins.test.ts';

/** The rules for the logins of a described service's applications. */
export const describedLoginRules: readonly Mutation[] = [
  {
    rule: "a login never has its application's name",
    file: `${create}/login-grants.ts`,
    find: "`moult-${application}-${randomBytes(4).toString('hex')}`",
    put: 'application',
    test: [tests, 'each issue creates another user'],
  },
  {
    rule: "another user is no login of Moult's",
    file: `${create}/login-grants.ts`,
    find: '/^moult-(',
    put: '/^(?:moult-)?(',
    test: [tests, 'a revocation is recorded first'],
  },
  {
    rule: 'a password is no argument',
    file: `${create}/login-scripts.ts`,
    find: "'env',",
    put: "'env', `MOULT_PASSWORD=${password}`,",
    test: [tests, 'only on its standard input'],
  },
  {
    rule: 'a password is redacted',
    file: `${create}/login-scripts.ts`,
    find: "call.password ?? ''",
    put: "''",
    test: [tests, 'without the password'],
  },
  {
    rule: 'an unreachable node may be outdated',
    file: `${create}/choose-login.ts`,
    find: 'mayBeOutdated ||',
    put: '',
    test: [tests, 'an unreachable node makes no'],
  },
  {
    rule: 'an outdated node gets no own login',
    file: `${create}/choose-login.ts`,
    find: 'survey.outdated.length > 0',
    put: 'survey.offering.length === 0',
    test: [tests, 'while one node has an older image'],
  },
  {
    rule: 'a lockout needs consent',
    file: `${create}/own-logins.ts`,
    find: 'risks.length > 0',
    put: 'false',
    test: [tests, 'ended only with consent'],
  },
  {
    rule: 'the operator is asked before a lockout',
    file: 'packages/operator/src/commands/access/run.ts',
    find: 'recordRevocation, requireConfirmation }',
    put: 'recordRevocation }',
    test: ['packages/operator/src/commands/access/end-earlier-logins.test.ts', 'if the operator declines'],
  },
  {
    rule: 'the shared login outlasts the older images',
    file: `${create}/own-logins.ts`,
    find: 'if (survey.outdated.length > 0) return refuseOutdated(survey);',
    put: '',
    test: [tests, 'works until it is ended'],
  },
  {
    rule: 'an unreachable node may have logins',
    file: `${create}/own-logins.ts`,
    find: '&& unreachable.length === 0',
    put: '',
    test: [tests, 'does not take unreachable nodes'],
  },
  {
    rule: 'an ended password is not restored',
    file: `${create}/backup.ts`,
    find: '(isEnded && name === toStoredName(login.password))',
    put: 'false',
    test: [tests, 'only if it was not ended'],
  },
  {
    rule: "a new cluster's node has no shared password",
    file: prepareNode,
    find: '[ "$start" != bootstrap ] || mark without-shared-login',
    put: '',
    test: [nodeTests, 'gets the shared password'],
  },
  {
    rule: 'an ended password is withheld',
    file: prepareNode,
    find: 'grep -q \'^ended-\' "$secrets/$shared_secret"',
    put: 'false',
    test: [nodeTests, 'gets the shared password'],
  },
  {
    rule: 'a rotation keeps a login',
    file: rotation,
    find: '|| !present.some(({ id }) => id === newest)',
    put: '',
    test: [rotationTests, 'is not in the data'],
  },
  {
    rule: "Kafka's own users are reserved",
    file: kafka,
    find: 'user in RESERVED_USERS',
    put: 'False',
    test: [kafkaTests, 'is refused before anything'],
  },
  {
    rule: 'a prefix ends with a separator',
    file: kafka,
    find: 'prefix[-1] not in "._-"',
    put: 'False',
    test: [kafkaTests, 'is refused before anything'],
  },
  {
    rule: 'reserved topics cannot be changed',
    file: kafka,
    find: 'if covered and',
    put: 'if False and',
    test: [kafkaTests, 'is refused before anything'],
  },
  {
    rule: 'a remaining ACL fails a revocation',
    file: kafka,
    find: 'if batches and',
    put: 'if False and',
    test: [kafkaTests, 'while an ACL remains'],
  },
];

/** The calls of those rules. */
export const describedLoginCallSites: readonly Mutation[] = [
  {
    rule: 'a described service records a revocation',
    file: `${create}/own-logins.ts`,
    find: 'await context.recordRevocation?.(users);',
    put: '',
    test: [tests, 'a revocation is recorded first'],
  },
  {
    rule: 'the end of the shared login replaces its password',
    file: `${create}/own-logins.ts`,
    find: 'await discardSharedPassword(this.#creation, secrets);',
    put: '',
    test: [tests, 'works until it is ended'],
  },
  {
    rule: 'a creation records that there is no shared login',
    file: `${create}/applications.ts`,
    find: 'await own.recordFounding(context);',
    put: '',
    test: [tests, 'has lost its markers'],
  },
  {
    rule: 'a restore revokes an ended shared login',
    file: `${create}/backup.ts`,
    find: 'ownLogins?.revokeEndedShared(context)',
    put: 'undefined',
    test: [tests, 'only if it was not ended'],
  },
  {
    rule: 'a start withholds the shared password',
    file: prepareNode,
    find: 'withhold_shared_secret run_script configure',
    put: 'run_script configure',
    test: [nodeTests, 'gets the shared password'],
  },
  {
    rule: 'a rotation records its revocation',
    file: rotation,
    find: 'if (ids.length > 0)',
    put: 'if (false)',
    test: [rotationTests, 'keeps only the newest login'],
  },
  {
    rule: "Kafka's revocation removes the ACLs",
    file: kafka,
    find: 'remove_acls(user) if user in',
    put: 'if user in',
    test: [kafkaTests, "removes all of the user's ACLs"],
  },
];
