import { type OperatorSecrets, operatorSecretNames } from '../secrets/access-authority.js';
import { type Grant, grantText, readGrant } from './grant.js';

const prefix = operatorSecretNames.application('');

/** Lists the grants of all applications. */
export async function listGrants(
  operators: Pick<OperatorSecrets, 'list' | 'read'>,
): Promise<readonly Grant[]> {
  const names = (await operators.list()).filter((name) => name.startsWith(prefix));
  const texts = await operators.read(names);
  return names.map((name) => readGrant(name.slice(prefix.length), texts.get(name) ?? ''));
}

/** Stores an application's grant. */
export async function keepGrant(operators: OperatorSecrets, grant: Grant): Promise<void> {
  await operators.replace(operatorSecretNames.application(grant.name), grantText(grant));
}

/** Deletes an application's grant. */
export async function forgetGrant(operators: OperatorSecrets, name: string): Promise<void> {
  await operators.delete([operatorSecretNames.application(name)]);
}
