import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * The name of the override file that restricts the AWS account. Terraform merges it into the configuration, so the release's frozen
 * configuration stays unchanged.
 */
const accountFile = 'account_override.tf.json';

/** Restricts the AWS provider to one account, whichever credentials Terraform finds. Null allows any, as a local cloud requires. */
export async function bindAccount(folder: string, account: string | null): Promise<void> {
  if (account === null) {
    await rm(join(folder, accountFile), { force: true });
    return;
  }
  const provider = { aws: [{ allowed_account_ids: [account] }] };
  await writeFile(join(folder, accountFile), JSON.stringify({ provider }));
}
