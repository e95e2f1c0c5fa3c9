import type { SessionSource } from '../guest/guests.js';
import type { CommandExit, SshSession } from '../ssh/session.js';

/** An instance's scripted behaviour: JSON output, an abnormal exit, or a login error. */
export type GuestScripted = object | { readonly ended: CommandExit } | Error;

/** An SSH pool with scripted instances, which records its use. */
export interface FakeSshPool extends SessionSource {
  keepOnly(instances: readonly string[]): void;
  readonly commands: readonly string[];
  readonly dropped: readonly string[];
  readonly kept: readonly (readonly string[])[];
}

/** Creates a fake pool in which each instance gives the same response to every command. */
export function fakeSshPool(answers: Readonly<Record<string, GuestScripted>>): FakeSshPool {
  const commands: string[] = [];
  const dropped: string[] = [];
  const kept: (readonly string[])[] = [];
  const open = (instance: string): Promise<SshSession> => {
    const answer = answers[instance] ?? new Error(`${instance} accepts no SSH login yet`);
    if (answer instanceof Error) return Promise.reject(answer);
    const session: SshSession = {
      target: { name: instance, host: '', user: '', auth: { kind: 'agent', socket: '' }, hostKeys: [] },
      exec: (command) => {
        commands.push(command);
        if ('ended' in answer) return Promise.resolve({ ended: answer.ended, stdout: '', stderr: 'sh: no' });
        const ended = { kind: 'exited', code: 0 } as const;
        return Promise.resolve({ ended, stdout: JSON.stringify(answer), stderr: '' });
      },
      forward: () => Promise.reject(new Error('not in this test')),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
    return Promise.resolve(session);
  };
  return {
    open,
    drop: (instance) => void dropped.push(instance),
    keepOnly: (instances) => void kept.push(instances),
    commands,
    dropped,
    kept,
  };
}
