import { z } from 'zod';
import type { Context } from '../context.js';
import { errorMessage } from '../error-message.js';
import { offerImage, offerSnapshot } from '../image-store/peer-images.js';
import { ApiError } from '../protocol/error.js';
import { ids } from '../protocol/params.js';
import { authorized } from './bearer.js';
import { readBody } from './body.js';
import type { Exchange } from './server.js';

const requestSchema = z.union([
  z.object({ imageId: z.string(), account: z.string(), keepAs: ids.image.optional() }),
  z.object({
    snapshotId: z.string(),
    keepAs: z
      .string()
      .regex(/\/local-cloud-copy-\w+\/snap-\w+$/)
      .optional(),
  }),
]);

/** Answers another cloud's request for an image or a snapshot. The token is the secret of this cloud's root key. */
export async function answerPeer(
  context: Context,
  token: string,
  { incoming, response }: Exchange,
): Promise<void> {
  const answer = (status: number, body: unknown): void => {
    response.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
    response.end(JSON.stringify(body));
  };
  try {
    if (!authorized(incoming.headers.authorization, token))
      throw new ApiError('AuthFailure', "The secret of the cloud's root key is required.", 401);
    const request = requestSchema.parse(JSON.parse((await readBody(incoming, 1024)).toString('utf8')));
    const entry = await ('imageId' in request
      ? offerImage(context, request)
      : offerSnapshot(context, request));
    answer(entry === undefined ? 404 : 200, entry ?? {});
  } catch (cause) {
    const { code, status } = cause instanceof ApiError ? cause : { code: 'InternalError', status: 500 };
    answer(status, { code, message: errorMessage(cause) });
  }
}
