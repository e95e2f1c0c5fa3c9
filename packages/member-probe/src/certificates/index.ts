export {
  type Authority,
  extendKeptAuthority,
  newAuthority,
  newKeptAuthority,
  readAuthority,
  type Subject,
  type Validity,
} from './authority.js';
export { excludesDomain } from './excluded-domain.js';
