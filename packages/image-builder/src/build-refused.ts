/** The reason code of a failed build or catalogue change. */
export type RefusalKind =
  | 'definition'
  | 'source'
  | 'base'
  | 'busy'
  | 'launch'
  | 'provisioning'
  | 'image-test'
  | 'catalogue'
  | 'interrupted';

/** A build error whose message states the cause and its location. Cleanup has already run when it is thrown. */
export class BuildRefused extends Error {
  override readonly name = 'BuildRefused';
  readonly kind: RefusalKind;
  constructor(kind: RefusalKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
