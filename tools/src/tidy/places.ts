import { matches, type Rule } from './rule.js';

/** Finds absolute paths of this checkout, which are useless on any other machine. */
export function places(checkout: string): Rule {
  const pattern = new RegExp(`${checkout.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}\\b`, 'g');
  return (files) => files.flatMap((file) => matches(file, pattern, () => 'an absolute path of this machine'));
}
