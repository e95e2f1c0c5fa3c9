import { vi } from 'vitest';

/** What a command printed, and its exit code. */
export interface CapturedOutput {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command line in this process, and captures both streams. */
export async function captureOutput(run: () => Promise<number>): Promise<CapturedOutput> {
  const text = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((part) => {
      text[name] += String(part);
      return true;
    }),
  );
  try {
    const code = await run();
    return { code, ...text };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
