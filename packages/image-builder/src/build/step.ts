import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { BuildLog } from './log.js';
import type { Watch } from './events.js';

/** Runs one build step, emitting and logging its start and result. Progress messages passed to `tell` become output of the step. */
export async function runStep<T>(
  context: { readonly watch: Watch; readonly log?: BuildLog; readonly signal?: AbortSignal | undefined },
  name: string,
  act: (tell: (news: string) => void) => Promise<T>,
): Promise<T> {
  const { watch, log, signal } = context;
  signal?.throwIfAborted();
  const startedAt = performance.now();
  watch({ kind: 'step-started', step: name });
  log?.write(`== ${name}\n`);
  let last = '';
  const tell = (news: string): void => {
    if (news === last) return;
    last = news;
    log?.write(`${news}\n`);
    watch({ kind: 'output', step: name, text: `${news}\n` });
  };
  try {
    const value = await act(tell);
    const ms = performance.now() - startedAt;
    watch({ kind: 'step-done', step: name, ms });
    log?.write(`== ${name}: ${ms.toFixed(0)} ms\n`);
    return value;
  } catch (error) {
    const message = errorMessage(error);
    watch({ kind: 'step-failed', step: name, ms: performance.now() - startedAt, message });
    log?.write(`== ${name} failed: ${message}\n`);
    throw error;
  }
}
