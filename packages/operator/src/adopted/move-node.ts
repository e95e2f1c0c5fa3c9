import { setTimeout as sleep } from 'node:timers/promises';
import { giveOwnVolume, moveData } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import type { Account } from './cluster/account.js';
import type { MemberNode } from './cluster/record.js';

/** The polling interval while an instance copies its data from the root volume to a new data volume (ms). */
const everyMs = 1_000;

/**
 * Attaches a data volume to a node and moves its data there. The account's AWS clients must check the lease themselves. `still` is awaited
 * before every SSH script, and rejects once the lease is lost.
 * @throws {CommandFailed} (3) with the instance's reason if it did not move the data.
 */
export async function moveNode(
  { clients, interrupts, say }: Pick<Account, 'clients' | 'interrupts' | 'say'>,
  at: Parameters<typeof moveData>[0],
  node: MemberNode,
): Promise<void> {
  const volume = await giveOwnVolume(clients, node, interrupts.first);
  say(`${node.name}: copying its data to ${volume}; the member is stopped during the copy`);
  for (;;) {
    await at.still();
    const outcome = await moveData(at, { ...node, volume });
    if (outcome.kind === 'done') return;
    if (outcome.kind === 'refused')
      throw CommandFailed.of('data-move-failed', 3, `${node.name}: ${outcome.because}`);
    // An interrupt only stops the polling; a data move that has started continues on the instance.
    interrupts.second.throwIfAborted();
    await sleep(everyMs);
  }
}
