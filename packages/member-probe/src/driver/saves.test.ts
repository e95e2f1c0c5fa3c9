import { describe, expect, it } from 'vitest';
import { Saves } from './saves.js';

interface Verdict {
  readonly revision: number;
}

const good: Verdict = { revision: 5 };
const soon = (): AbortSignal => AbortSignal.timeout(20);

/** A save that the test completes by hand, with a count of its starts. */
function slow(): {
  begin: () => Promise<Verdict>;
  end: () => void;
  fail: () => void;
  begun: () => number;
} {
  let begun = 0;
  let [end, fail] = [(): void => undefined, (): void => undefined];
  const begin = (): Promise<Verdict> => {
    begun += 1;
    return new Promise((resolve, reject) => {
      end = () => resolve(good);
      fail = () => reject(new Error('the line is gone'));
    });
  };
  return { begin, end: () => end(), fail: () => fail(), begun: () => begun };
}

describe('a snapshot that takes longer than a call', () => {
  it('continues in the background, and the next call collects it', async () => {
    const [saves, save] = [new Saves<Verdict>(), slow()];
    expect(await saves.next('one', save.begin, soon())).toBeNull();
    const next = saves.next('one', save.begin, AbortSignal.timeout(5_000));
    save.end();
    expect(await next).toEqual(good);
    expect(save.begun()).toBe(1);
  });

  it('that fails in the background is restarted by the next call', async () => {
    const [saves, save] = [new Saves<Verdict>(), slow()];
    await saves.next('one', save.begin, soon());
    save.fail();
    await new Promise((resolve) => setTimeout(resolve, 5));
    await saves.next('one', save.begin, soon());
    expect(save.begun()).toBe(2);
  });

  it('is not confused with that of another node', async () => {
    const [saves, save] = [new Saves<Verdict>(), slow()];
    await saves.next('one', save.begin, soon());
    await saves.next('other', save.begin, soon());
    expect(save.begun()).toBe(2);
  });
});
