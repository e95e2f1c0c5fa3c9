import { EventEmitter, once } from 'node:events';
import { PassThrough } from 'node:stream';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type HeavyLoad, type LoadProfile, type LoadWriter, smallWrites } from '@moult/service';
import { describeExit, type ScriptRunner } from '../workload/scripts.js';

/** The load of a described service. The size of a batch is part of the documented contract of `workload.load`. */
export const scriptedLoad: LoadProfile = {
  ...smallWrites,
  batchSize: 100,
  concurrency: 4,
  deadlineMs: 15_000,
};

type Runner = Pick<ScriptRunner, 'describeOutput' | 'install' | 'run'>;

/** Creates the generator that runs the script `workload.load` on the clients' machine. */
export function createScriptLoad(runner: Runner): HeavyLoad {
  return {
    ...scriptedLoad,
    open: async () => {
      await runner.install();
      return [createWriter(runner)];
    },
  };
}

/** Sends the number of each batch to the script, and waits for `ok NUMBER`. If the script has exited, the next batch starts it again. */
function createWriter(runner: Runner): LoadWriter {
  /** Emits the line with each acknowledgement, and `error` to all pending batches when the script ends. */
  const answers = new EventEmitter().on('error', () => undefined);
  let input: PassThrough | undefined;
  const start = (): PassThrough => {
    const stream = new PassThrough();
    const onLine = (line: string): boolean => {
      const isAnswer = /^ok \d+$/.test(line);
      if (isAnswer) answers.emit(line);
      return isAnswer;
    };
    void runner
      .run('load', { input: stream, onLine, signal: new AbortController().signal })
      .then(describeExit, (error: unknown) => `could not run (${errorMessage(error)})`)
      .then((ended) => {
        input = undefined;
        answers.emit('error', new Error(ended));
      });
    return stream;
  };
  return async (batch, signal) => {
    const acknowledged = once(answers, `ok ${String(batch)}`, { signal });
    input ??= start();
    input.write(`${String(batch)}\n`);
    try {
      await acknowledged;
    } catch (cause) {
      const what = signal.aborted ? 'did not acknowledge a batch in time' : errorMessage(cause);
      throw new Error(`workload.load ${what}; ${runner.describeOutput('load')}`, { cause });
    }
  };
}
