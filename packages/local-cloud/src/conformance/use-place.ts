import { afterAll, beforeAll } from 'vitest';
import { makePlace, type Place } from './place.js';
import { openTarget, type Target } from './target.js';

/** The fixture shared by the conformance tests of one file. */
interface Fixture {
  readonly target: Target;
  readonly place: Place;
}

/** A test file's own setup and teardown hooks. */
interface FixtureSteps {
  /** Receives the fixture and creates the resources that the file's tests share. */
  readonly begin: (fixture: Fixture) => void | Promise<void>;
  /** Runs after the VPC is removed, to delete resources that the automatic cleanup does not track. */
  readonly end?: (fixture: Fixture) => Promise<void>;
}

/** Opens the target and creates a VPC fixture before a file's tests, and removes both afterwards even if something failed. */
export function usePlace(second: number, { begin, end }: FixtureSteps): void {
  let target: Target | undefined;
  let place: Place | undefined;
  beforeAll(async () => {
    target = await openTarget();
    place = await makePlace(target, second);
    await begin({ target, place });
  });
  afterAll(() => endFixture(target, place, end));
}

/** Runs every teardown step even if an earlier one fails. Leftovers cost money on AWS, and locally a cloud would keep running. */
export async function endFixture(
  target: Target | undefined,
  place: Place | undefined,
  end?: FixtureSteps['end'],
): Promise<void> {
  if (target === undefined) return;
  try {
    await place?.[Symbol.asyncDispose]();
  } finally {
    try {
      if (place !== undefined) await end?.({ target, place });
    } finally {
      await target[Symbol.asyncDispose]();
    }
  }
}
