/** The arguments of `.option()` for `--yes`, which every command of Moult accepts if it changes something. */
export const unusedYes = ['--yes', 'no effect: this command asks for no confirmation'] as const;
