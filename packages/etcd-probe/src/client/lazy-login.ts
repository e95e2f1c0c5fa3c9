import { type Credentials, type Login, newLogin } from './login.js';
import { EtcdRefused } from './refusal.js';

/**
 * A login that stays anonymous until a member requires authentication, so that one client works before and after it is enabled. `find`
 * supplies the credentials when they are first needed, or null if there are none.
 */
export function createLazyLogin(find: () => Promise<Credentials | null>): Login {
  let login: Login | null = null;
  let finding: Promise<Login | null> | undefined;
  const made = async (): Promise<Login | null> => {
    const credentials = await find();
    return credentials === null ? null : newLogin(credentials);
  };
  return {
    isUsed: () => login !== null,
    with: async (transport, signal, call) => {
      if (login === null) {
        try {
          return await call('');
        } catch (error) {
          if (!needsLogin(error)) throw error;
          finding ??= made().finally(() => (finding = undefined));
          const found = await finding;
          if (found === null) throw error;
          // Concurrent calls that were refused share one login.
          login ??= found;
        }
      }
      try {
        return await login.with(transport, signal, call);
      } catch (error) {
        if (!(error instanceof EtcdRefused) || !error.says.includes('authentication is not enabled'))
          throw error;
        login = null;
        return await call('');
      }
    },
  };
}

/** Whether an error asks for authentication. For root-only calls, etcd treats an anonymous client as a user with an empty name. */
function needsLogin(error: unknown): boolean {
  if (!(error instanceof EtcdRefused)) return false;
  return error.heard === 'no-rights' || error.says.includes('user name not found');
}
