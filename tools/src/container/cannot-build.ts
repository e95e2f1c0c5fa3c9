/** An error that prevents building a container image, with the next step for the user. */
export class CannotBuild extends Error {
  override readonly name = 'CannotBuild';
  constructor(because: string, next: string, options?: ErrorOptions) {
    super(`${because}\nnext: ${next}`, options);
  }
}
