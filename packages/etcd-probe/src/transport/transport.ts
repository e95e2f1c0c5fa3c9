import type { TransportAnswer, TransportRequest as HttpRequest } from '@moult/member-probe/internal';

/** One HTTP request to a member: JSON under `/v3/`, or one of the plain pages beside it (`/health`, `/version`). */
interface TransportRequest extends HttpRequest {
  readonly method: 'GET' | 'POST';
  readonly body: string | null;
}

/** One gRPC call with one message each way. */
export interface GrpcRequest {
  /** The path of the gRPC method, as `/package.Service/Method`. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The message, encoded as protobuf, without gRPC's framing. */
  readonly message: Uint8Array;
  readonly signal: AbortSignal;
}

/** The result of a gRPC call: the status code (0 is success), the status message, and the response message. */
export interface GrpcAnswer {
  readonly status: number;
  readonly says: string;
  readonly message: Uint8Array;
}

/** Sends HTTP and gRPC requests to one member. Rejects with the underlying connection error. */
export interface Transport {
  /** The member's name in error messages: its address, or the node behind the tunnel. */
  readonly label: string;
  request(request: TransportRequest): Promise<TransportAnswer>;
  grpc(request: GrpcRequest): Promise<GrpcAnswer>;
}
