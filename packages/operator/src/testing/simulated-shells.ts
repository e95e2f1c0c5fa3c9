import { RootSshPool, type SshSession } from '@moult/aws/internal';
import { vi } from 'vitest';
import { SshPools } from '../provisioned/engine/open-cluster.js';

/** The exit code of the command `fail` in a simulated shell. */
export const failureCode = 7;

/**
 * Gives every instance a shell until the mocks are restored. A streamed command prints the instance's id, and a script prints the JSON that
 * `respond` returns for the instance.
 */
export function simulateShells(respond: (instance: string) => object = () => ({})): void {
  const open = (instance: string): Promise<SshSession> => {
    const stream: SshSession['stream'] = async (command, { onOutput }) => {
      await onOutput?.(Buffer.from(`${instance}\n`), 'stdout');
      return { kind: 'exited', code: command === 'fail' ? failureCode : 0 };
    };
    const exec = (): Promise<object> =>
      Promise.resolve({
        ended: { kind: 'exited', code: 0 },
        stdout: JSON.stringify(respond(instance)),
        stderr: '',
      });
    return Promise.resolve({ target: { name: instance }, stream, exec } as unknown as SshSession);
  };
  vi.spyOn(SshPools.prototype, 'to').mockReturnValue({ open } as never);
  vi.spyOn(RootSshPool.prototype, 'open').mockImplementation(open);
}
