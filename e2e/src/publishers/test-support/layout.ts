import type { pack } from './archives.js';
import type { Signer } from './signer.js';
import type { EmptyResponse, Responses } from './sites.js';

/** The release to publish. */
export interface LayoutRequest {
  readonly version: string;
  /** Packs the archives. A test replaces it to publish wrong folders. */
  readonly pack: typeof pack;
}

/** A release as its publisher serves it. It is written from the cited records, and takes no name or path from Moult's recipes. */
export interface Layout {
  readonly responses: Responses;
  /** The response for every other URL. Default: 404. */
  readonly missing?: EmptyResponse;
  /** The URL that has the server's archive. */
  readonly archiveUrl: string;
  /** The test's key, and the fingerprint of the publisher's key that it replaces. */
  readonly signing?: { readonly signer: Signer; readonly replaces: string };
  /** The test's files, by the SHA-256 of the publisher's files that they replace. */
  readonly pinned?: Readonly<Record<string, Buffer>>;
}
