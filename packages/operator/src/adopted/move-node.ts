import { setTimeout as sleep } from 'node:timers/promises';
import { giveOwnVolume, moveData } from '@moult/aws';
import { CommandFailed } from '@moult/service';
import type { Account } from './cluster/account.js';
import type { MemberNode } from './cluster/record.js';

/** Between two questions to a machine that moves its data (ms). */
const everyMs = 1_000;

/**
 * Gives a node a volume of its own, and has its machine move its data there. Calls are as good as the clients of the account; every script waits
 * for `still` right before it is sent, which rejects once the lease is lost.
 * @throws {CommandFailed} (3) with the machine's reason why it did not move the data.
 */
export async function moveNode(
  { clients, interrupts, say }: Pick<Account, 'clients' | 'interrupts' | 'say'>,
  at: Parameters<typeof moveData>[0],
  node: MemberNode,
): Promise<void> {
  const volume = await giveOwnVolume(clients, node, interrupts.first);
  say(`${node.name}: its data is copied to ${volume}; its member is out meanwhile`);
  for (;;) {
    await at.still();
    const outcome = await moveData(at, { ...node, volume });
    if (outcome.kind === 'done') return;
    if (outcome.kind === 'refused')
      throw CommandFailed.of('data-move-failed', 3, `${node.name}: ${outcome.because}`);
    // What was begun goes on by itself: an interrupt only ends the waiting.
    interrupts.second.throwIfAborted();
    await sleep(everyMs);
  }
}
