import { unusedYesOption as declaration } from '@moult/operator/internal/catalogue';
import type { Option } from 'commander';
import { createOption } from './create-option.js';

/** `--yes` for a command that changes something without a confirmation prompt. */
export const unusedYesOption: Option = createOption(declaration);
