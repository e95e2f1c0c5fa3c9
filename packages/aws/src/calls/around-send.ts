/** An SDK middleware handler. Only the raw response is typed. */
export type Send = (args: unknown) => Promise<{ readonly response?: unknown }>;

/** The middleware stack that every SDK command has, without its command-specific types. */
interface Stacked {
  readonly middlewareStack: {
    add(
      middleware: (next: Send) => Send,
      options: { step: 'deserialize'; priority: 'high'; name: string; override: true },
    ): void;
  };
}

/**
 * Adds middleware around each attempt to send a command. It runs after credentials are resolved and the request is signed, and before the
 * response is parsed. Middleware with the same name is replaced.
 */
export function wrapSend(command: object, name: string, around: (next: Send) => Send): void {
  (command as Stacked).middlewareStack.add(around, {
    step: 'deserialize',
    priority: 'high',
    name,
    override: true,
  });
}
