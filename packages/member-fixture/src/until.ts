/** Polls every 100 ms until the result is not null. Throws after one minute. */
export async function pollUntil<T>(what: string, observe: () => Promise<T | null>): Promise<T> {
  const end = performance.now() + 60_000;
  while (performance.now() < end) {
    const seen = await observe();
    if (seen !== null) return seen;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`waited 60 s for ${what}`);
}
