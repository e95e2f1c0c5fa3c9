import { test, type TestContext } from 'vitest';
import { targetKind } from './target.js';

declare module 'vitest' {
  interface TaskMeta {
    /** The URL of the AWS documentation that a conformance test verifies. Reporters may print it. */
    doc?: string;
  }
}

/** The metadata of a conformance test. */
export interface RowFacts {
  /** The AWS document the behaviour comes from. */
  readonly doc: string;
  /** Why the test is worth keeping although plain moto, without the local cloud, passes it too. */
  readonly why?: string;
  /** Set for tests that need a running instance, which the `memory` and `moto` targets lack. */
  readonly machines?: boolean;
}

/** The test timeout on AWS (ms), where each boot, image and snapshot can take up to five minutes. */
const awsTimeout = 900_000;

/** The test timeout on plain moto (ms), where an unsupported behaviour may hang in a wait. */
const motoTimeout = 15_000;

/**
 * Defines a conformance test for one EC2 behaviour. It must fail on plain moto or state why it is kept, because a test that moto passes
 * proves nothing about the local cloud.
 */
export function row(name: string, facts: RowFacts, body: () => Promise<void>): void {
  if (!facts.doc.startsWith('https://docs.aws.amazon.com/'))
    throw new Error(`${name}: cites no AWS document`);
  const noted = async ({ task }: TestContext) => {
    task.meta.doc = facts.doc;
    await body();
  };
  const needsMachines = facts.machines === true && (targetKind === 'memory' || targetKind === 'moto');
  if (needsMachines) test.skip(name, noted);
  else if (targetKind === 'moto' && facts.why === undefined)
    test.fails(name, { timeout: motoTimeout }, noted);
  else if (targetKind === 'aws') test(name, { timeout: awsTimeout }, noted);
  else test(name, noted);
}

/** The API reference page of an action. */
export function api(action: string): string {
  return `https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_${action}.html`;
}
