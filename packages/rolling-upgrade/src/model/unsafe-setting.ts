/** A setting of the service that makes a rolling upgrade unsafe. */
export interface UnsafeSetting {
  readonly node: string;
  readonly setting: string;
  readonly value: string;
  readonly because: string;
  /** Present if the setting comes from the node's image. It then does not block a rollback, which removes it. */
  readonly by?: 'image';
  /** If present, the setting blocks a repair (intent `heal`) only if that replaces one of these nodes. An empty list blocks no repair. */
  readonly blocksRepairOf?: readonly string[];
  /**
   * `replacement`: it endangers only a node that is replaced, so that a restart can apply its correction. `return`: it endangers only a
   * member that stops and must return, so that it does not block the strategy `group`.
   */
  readonly endangers?: 'replacement' | 'return';
}
