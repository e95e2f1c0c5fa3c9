import type { GateName, HaltCause, StepName } from '@moult/rolling-upgrade/internal';
import { parseReasons, type Reason } from '@moult/service';
import { expect } from 'vitest';
import { phrases } from './phrases.js';

/** A command's standard error. */
interface Output {
  readonly said: string;
}

/** Expects this reason code among those that the command printed. Unlike Vitest's matchers, it rejects an unknown code at compile time. */
export function expectReason({ said }: Output, reason: Reason): void {
  expect(parseReasons(said), said).toContain(reason);
}

/** Expects exactly these reason codes, in this order. */
export function expectReasons({ said }: Output, reasons: readonly Reason[]): void {
  expect(parseReasons(said), said).toEqual(reasons);
}

/** Where and why a run is expected to halt. Omitted fields are not checked. */
export interface ExpectedHalt {
  /** Matches the node's name. */
  readonly subject?: RegExp;
  readonly step?: StepName;
  readonly cause?: HaltCause;
  /** The safety check (gate) that is expected to have failed. */
  readonly gate?: GateName;
}

/** Expects that the run halted as described. */
export function expectHalt(output: Output, { subject, step, cause, gate }: ExpectedHalt): void {
  const { said } = output;
  expectReason(output, 'halted');
  if (cause !== undefined) expectReason(output, cause);
  const [, haltedSubject, haltedStep] =
    new RegExp(`^${phrases.halted} (\\S+) (\\S+): `, 'm').exec(said) ?? [];
  if (subject !== undefined) expect(haltedSubject, said).toMatch(subject);
  if (step !== undefined) expect(haltedStep, said).toBe(step);
  if (gate !== undefined) expect(said).toContain(`${phrases.haltEvidence} ${gate}: `);
}
