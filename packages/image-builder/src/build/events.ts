/** A progress event of a build. The library itself prints nothing. */
export type BuildEvent =
  | { readonly kind: 'step-started'; readonly step: string }
  | { readonly kind: 'step-done'; readonly step: string; readonly ms: number }
  | { readonly kind: 'step-failed'; readonly step: string; readonly ms: number; readonly message: string }
  | { readonly kind: 'output'; readonly step: string; readonly text: string }
  /** The topic `fallback` means that a source was downloaded from a fallback location. */
  | { readonly kind: 'note'; readonly text: string; readonly topic?: 'fallback' }
  | { readonly kind: 'undone'; readonly what: string }
  | { readonly kind: 'undo-failed'; readonly what: string; readonly message: string };

/** A listener that receives build events in order. */
export type Watch = (event: BuildEvent) => void;
