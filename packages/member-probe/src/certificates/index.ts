export {
  type Authority,
  extendKeptAuthority,
  createEphemeralAuthority,
  createStoredAuthority,
  readAuthority,
  type Subject,
  type Validity,
} from './authority.js';
export { issueForNames } from './certificate-names.js';
export { excludesDomain } from './excluded-domain.js';
export { certificatesIn, keptAuthoritiesIn, together } from './pem.js';
export {
  type RenewalDirection,
  type RenewalStage,
  type SecretSet,
  stageAfter,
  stageNamed,
  stageSays,
} from './renewal-stages.js';
export { createAuthorityRotation, writeAllStages } from './rotation.js';
export {
  createExpirySupport,
  createServerRotation,
  generateServerCertificates,
  readAuthorityEnd,
  validFrom,
} from './server-certificates.js';
export { type RenewableSecrets, writeStage } from './write-stage.js';
export {
  type CertifiedNode,
  createAuthority,
  findIssuer,
  issueNodeCertificate,
  type KeyStores,
  pruneAuthorities,
} from './signing-keys.js';
export { createCertificateResize, deleteOtherNodeSecrets } from './node-secrets.js';
