import type { RestoreRequest } from '../backup/restore.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { printClusterStatus } from '../rollout/status.js';
import { FailingAccount } from './failing-account.js';
import { runCommand } from './run-commands.js';
import { backupCommand } from '../commands/backup/index.js';

/** The nodes of a {@link FailingAccount}. */
export const nodes: readonly string[] = ['consul-1', 'consul-2', 'consul-3'];

/** A confirmed request for the newest backup. */
export const newest: RestoreRequest = {
  id: undefined,
  from: undefined,
  confirm: () => Promise.resolve(true),
};

/** The log position on each node's volume. */
export function positions({ contents }: FailingAccount): readonly (number | undefined)[] {
  return nodes.map((node) => contents.get(node)?.position);
}

/** Runs `backup`. */
export async function takeBackup({ session }: FailingAccount): Promise<void> {
  await runCommand(backupCommand, session, {}, newest.confirm);
}

/** A cluster with a backup at position 5, whose members are now at these positions, or have lost their data. */
export async function createAccount(...now: (number | null)[]): Promise<FailingAccount> {
  const account = new FailingAccount();
  account.contents.set('consul-2', { history: 'original', position: 5 });
  await takeBackup(account);
  for (const [at, node] of nodes.entries()) {
    const position = now[at] ?? null;
    if (position === null) account.loseData(node);
    else account.contents.set(node, { history: 'original', position });
  }
  account.steps.length = 0;
  return account;
}

/** The command that `status` advises. */
export async function readNext({ session }: FailingAccount): Promise<string | undefined> {
  const said: string[] = [];
  await printClusterStatus(
    (await readProvisioned({ ...session, say: (line) => void said.push(line) })).forCommand('read'),
  );
  return said.find((line) => line.startsWith('next: '))?.replace('next: npx infra-v1 ', '');
}
