/** Whether a request's login was accepted. Safety rule: only an error that `isRejection` recognizes means no; any other is thrown again. */
export async function tryLogin(
  request: Promise<unknown>,
  isRejection: (error: unknown) => boolean,
): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (isRejection(error)) return false;
    throw error;
  }
}
