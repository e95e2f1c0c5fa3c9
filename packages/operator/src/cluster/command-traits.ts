/** How a command is started, for defined, adopted and ready-made clusters alike. */
export interface CommandTraits {
  /** `to-last`: the command makes changes for minutes, so its credentials must not expire midway. */
  readonly credentials?: 'to-last';
  /** `unsaid`: Ctrl-C is the normal way to end the command, so it prints no notice. */
  readonly interrupts?: 'unsaid';
  /** `whole`: it reads all of the definition. The others read only the keys that reach the cluster, so that an unfinished edit does not block a rollback. */
  readonly scope?: 'whole';
}

const long = { credentials: 'to-last' } as const;
const interactive = { interrupts: 'unsaid' } as const;
const whole = { scope: 'whole' } as const;

const traits: Readonly<Record<string, CommandTraits>> = {
  abort: long,
  apply: { ...long, ...whole },
  connect: interactive,
  create: long,
  destroy: long,
  finalize: long,
  logs: interactive,
  plan: whole,
  policy: whole,
  preflight: whole,
  'renew-certificates': long,
  repair: long,
  replace: long,
  restore: { ...long, ...whole },
  resume: long,
  rollback: long,
  ssh: interactive,
  switchover: long,
  'test-create': long,
  'test-upgrade': long,
  upgrade: long,
};

/** How a command handles its credentials and interrupts. Pure. */
export function findStartTraits(command: string): Omit<CommandTraits, 'scope'> {
  const { scope: _, ...start } = traits[command] ?? {};
  return start;
}

/** Chooses how much of the definition a command reads. Pure. */
export function chooseScope(command: string): 'access' | 'whole' {
  return traits[command]?.scope ?? 'access';
}
