import type { DataInvariant } from '../mutation.js';
import { logins } from './files.js';

/** Invariants about passwords and tokens that were changed outside Moult. */
export const loginInvariants: readonly DataInvariant[] = [
  {
    id: 'stored-logins',
    callSites: [
      {
        rule: 'a plan tests its logins',
        file: logins.target,
        find: 'await requireRunLogins(session, stack, plan);',
        put: '{}',
        test: [logins.test, 'is refused before it begins'],
      },
      {
        rule: 'a resumed run tests its logins',
        file: 'packages/operator/src/provisioned/rollout/execute-on-stack.ts',
        find: 'await requireRunLogins(session, description, plan);',
        put: '',
        test: [logins.test, 'a halted run resumes only'],
      },
      {
        rule: 'a refused plan names a rejected login',
        file: logins.target,
        find: 'await requireLogins(session, description, restartUses);',
        put: '',
        test: [logins.test, 'replaces the advice to repair'],
      },
      {
        rule: 'a rotation tests its logins',
        file: logins.rotation,
        find: 'await requireLogins(session, description, restartUses);',
        put: '',
        test: [logins.test, 'is refused before it begins'],
      },
      {
        rule: 'a change of settings tests its logins',
        file: logins.settings,
        find: 'await requireLogins(leased.session, stack, restartUses);',
        put: '{}',
        test: [logins.test, 'is refused before it begins'],
      },
      {
        rule: 'a backup tests its logins',
        file: logins.backup,
        find: "['health', 'backup']",
        put: '[]',
        test: [logins.test, 'is refused before it begins'],
      },
    ],
    rules: [
      {
        rule: 'a rebuild needs the login for membership',
        file: logins.rejected,
        find: "[...restartUses, 'membership']",
        put: 'restartUses',
        test: [logins.test, 'is refused before it begins'],
      },
      {
        rule: 'a rejected login refuses no abort',
        file: logins.rejected,
        find: "!== 'aborting'",
        put: "!== ''",
        test: [logins.test, 'blocks no abort'],
      },
      {
        rule: 'a rejected login refuses no repair of a lost instance',
        file: logins.rejected,
        find: 'down === true || from === null',
        put: 'false',
        test: [logins.test, 'blocks no abort'],
      },
      {
        rule: 'the login of health checks precedes any repair',
        file: logins.rejected,
        find: 'isNeeded(login, restartUses)',
        put: 'false',
        test: [logins.test, 'replaces the advice to repair'],
      },
      {
        rule: 'a member that does not respond rejects no login',
        file: logins.tested,
        find: '.catch(() => null)',
        put: '.catch(() => false)',
        test: [logins.test, 'only the rejection of a majority'],
      },
      {
        rule: 'one member cannot reject a login',
        file: logins.tested,
        find: 'rejecting.length > nodes.length / 2',
        put: 'rejecting.length > 0',
        test: [logins.test, 'only the rejection of a majority'],
      },
      {
        rule: 'unreadable logins block nothing',
        file: logins.tested,
        find: '} catch {',
        put: '} catch (error) { throw error;',
        test: [logins.test, 'cannot be read block nothing'],
      },
      {
        rule: 'an unfinished rotation raises no alarm about logins',
        file: logins.tested,
        find: 'unfinished.length > 0',
        put: 'false',
        test: [logins.test, 'an unfinished operation raises no alarm'],
      },
    ],
  },
];
