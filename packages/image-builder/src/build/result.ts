import type { SourceVariant } from '../definition/source.js';
import type { ImageStatus } from './status.js';

/** The result of a build, which the CLI prints as JSON on standard output. */
export interface BuildResult {
  /** `built`: a new image was published. `found`: an unchanged image was reused. `tested`: the image was removed after its test. */
  readonly outcome: 'built' | 'found' | 'tested';
  readonly imageId: string;
  readonly name: string;
  readonly version: string;
  readonly digest: string;
  readonly status: ImageStatus;
  readonly base: { readonly imageId: string; readonly name: string };
  readonly sources: readonly {
    readonly name: string;
    readonly kind: SourceVariant['kind'];
    readonly version: string;
    readonly sha256: string;
    /** The download URL, or the package name and version. */
    readonly from: string;
  }[];
  /** The tests that passed; empty when an unchanged image was found. */
  readonly tests: readonly string[];
  readonly steps: readonly { readonly step: string; readonly ms: number }[];
  readonly seconds: number;
  readonly log: string;
}
