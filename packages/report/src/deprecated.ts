// Aliases for names from earlier versions, kept for compatibility.

export {
  /** @deprecated Use `LeaderTerm`. */
  type LeaderTerm as Reign,
} from './model/quorum.js';
