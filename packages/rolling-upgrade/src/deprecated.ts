// Aliases for renamed exports, kept for backward compatibility.

export {
  /** @deprecated Use `Attachments`. */
  type Attachments as Belongings,
  /** @deprecated Use `Observer`. */
  type Observer as Eyes,
} from './perform/ports.js';
