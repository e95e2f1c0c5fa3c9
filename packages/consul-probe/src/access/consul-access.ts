import { agentConfiguration } from './agent-configuration.js';
import {
  endTokens,
  forgetApplication,
  issueTokens,
  keepApplication,
  listApplications,
} from './applications.js';
import { demandToken } from './demand-token.js';
import {
  authorityStageAfter,
  authorityStageSays,
  readIssuingAuthority,
  listOutdatedApplications,
  writeAuthorityStage,
} from './replace-authority.js';
import { settleTokens, storeTokens } from './renew-tokens.js';
import { agentsWithoutCertificate, agentTlsOf, readRpcTls, rpcTlsOf } from './rpc-tls.js';
import {
  accessSecretsOf,
  ensureAccessSecrets,
  operatorSecretNames,
  readAccessMode,
  renewCertificates,
  serverSecretNames,
} from './secrets.js';

/** Access control for Consul: certificates, ACL tokens, and the credentials of applications. */
export const consulAccess: {
  readonly secretNames: {
    /** The names of the secrets that servers read. */
    readonly servers: typeof serverSecretNames;
    /** The names of the secrets that only operators may read. */
    readonly operators: typeof operatorSecretNames;
  };
  readonly secretsOf: typeof accessSecretsOf;
  readonly ensureSecrets: typeof ensureAccessSecrets;
  readonly readMode: typeof readAccessMode;
  readonly renewCertificates: typeof renewCertificates;
  readonly issuingAuthority: typeof readIssuingAuthority;
  /** The stages of a CA rotation. */
  readonly replaceAuthority: {
    readonly next: typeof authorityStageAfter;
    readonly says: typeof authorityStageSays;
    readonly outdated: typeof listOutdatedApplications;
    readonly write: typeof writeAuthorityStage;
  };
  readonly readRpcTls: typeof readRpcTls;
  readonly rpcTlsOf: typeof rpcTlsOf;
  readonly agentTlsOf: typeof agentTlsOf;
  readonly agentsWithoutCertificate: typeof agentsWithoutCertificate;
  readonly agentConfiguration: typeof agentConfiguration;
  readonly demandToken: typeof demandToken;
  readonly storeTokens: typeof storeTokens;
  readonly settleTokens: typeof settleTokens;
  readonly issueTokens: typeof issueTokens;
  readonly endTokens: typeof endTokens;
  readonly list: typeof listApplications;
  readonly keep: typeof keepApplication;
  readonly forget: typeof forgetApplication;
} = {
  secretNames: { servers: serverSecretNames, operators: operatorSecretNames },
  secretsOf: accessSecretsOf,
  ensureSecrets: ensureAccessSecrets,
  readMode: readAccessMode,
  renewCertificates,
  issuingAuthority: readIssuingAuthority,
  replaceAuthority: {
    next: authorityStageAfter,
    says: authorityStageSays,
    outdated: listOutdatedApplications,
    write: writeAuthorityStage,
  },
  readRpcTls,
  rpcTlsOf,
  agentTlsOf,
  agentsWithoutCertificate,
  agentConfiguration,
  demandToken,
  storeTokens,
  settleTokens,
  issueTokens,
  endTokens,
  list: listApplications,
  keep: keepApplication,
  forget: forgetApplication,
};
