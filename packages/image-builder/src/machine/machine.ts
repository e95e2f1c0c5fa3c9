import type { CommandExit, UploadedFile } from '@moult/aws/internal';

/** A machine that is being provisioned or tested: one reached over SSH, or a container. */
export interface Machine {
  readonly name: string;
  /** Runs a shell script as root. The script is sent on standard input, not as an argument. */
  run(script: string, options: RunOptions): Promise<RunOutcome>;
  /** Uploads files. Rejects with `UploadFailed`, which names the file. */
  place(
    files: readonly UploadedFile[],
    options: { readonly signal?: AbortSignal | undefined },
  ): Promise<void>;
}

/** How to run a script. */
export interface RunOptions {
  readonly deadlineSeconds: number;
  readonly signal?: AbortSignal | undefined;
  readonly onOutput?: (text: string) => void;
}

/** A script's exit status and the tail of its combined stdout and stderr. */
export interface RunOutcome {
  readonly ended: CommandExit;
  readonly tail: string;
}

/** Whether the script exited with code 0. */
export function succeeded({ ended }: RunOutcome): boolean {
  return ended.kind === 'exited' && ended.code === 0;
}

/** Describes an exit status as a phrase for an error message. */
export function describeEnd(ended: CommandExit): string {
  switch (ended.kind) {
    case 'exited':
      return `ended with exit code ${ended.code}`;
    case 'signalled':
      return `was ended by ${ended.signal}`;
    case 'deadline':
      return `did not end within ${ended.afterMs / 1000} s`;
    case 'connection-lost':
      return 'was interrupted: the connection to the machine was lost';
  }
}
