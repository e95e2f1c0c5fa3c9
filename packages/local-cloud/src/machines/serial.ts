/** Runs jobs one after the other, in the order they came; a failed job does not stop the next. */
export type Serial = <T>(job: () => Promise<T>) => Promise<T>;

/** Creates a serial queue, for example to keep changes of one kernel table from overlapping. */
export function createSerial(): Serial {
  let last: Promise<unknown> = Promise.resolve();
  return <T>(job: () => Promise<T>): Promise<T> => {
    const result = last.then(job, job);
    last = result.catch(() => undefined);
    return result;
  };
}
