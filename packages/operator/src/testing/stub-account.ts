import * as publicAws from '@moult/aws';
import * as aws from '@moult/aws/internal';
import { onTestFinished, vi } from 'vitest';
import * as stateBucket from '../account/state-bucket.js';
import type { AccountInvocation } from '../adopted/cluster/account.js';
import { commandHints } from '../messages/command-hints.js';
import { awsClients } from './aws-clients.js';
import type { MemoryObjects } from './memory-objects.js';
import { createTestFrontend } from './test-frontend.js';

/** Gives every command of this test a fake account with this state bucket. Returns an invocation in `folder`, and the lines that it prints. */
export function stubAccount(
  folder: string,
  store: MemoryObjects,
): Required<Pick<AccountInvocation, 'frontend'>> & AccountInvocation & { readonly said: readonly string[] } {
  const clients = awsClients({}, store);
  const spies = [
    vi.spyOn(publicAws, 'newClients').mockReturnValue(clients),
    vi.spyOn(aws, 'readCallerIdentity').mockResolvedValue({ account: '123456789012' } as never),
    vi.spyOn(stateBucket, 'requireBucket').mockResolvedValue(),
  ];
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
  });
  const said: string[] = [];
  return {
    said,
    options: { cloud: 'aws' },
    environment: {},
    services: [],
    hints: commandHints('cluster', 'status', 'bin'),
    frontend: createTestFrontend({ folder, say: (line) => void said.push(line) }),
  };
}
