import { consul, consulOs, consulTokens, consulV3 } from './consul.js';
import { etcd, etcdLogin, etcdV3 } from './etcd.js';
import { postgres, postgresMajor } from './postgres.js';
import type { RehearsedService } from '../rehearsed-service.js';

/** The services that can be rehearsed, by name; with a release behind it, the upgrade to that one. */
export const services: Readonly<Record<string, RehearsedService>> = {
  consul,
  'consul-os': consulOs,
  'consul-v3': consulV3,
  'consul-tokens': consulTokens,
  etcd,
  'etcd-v3': etcdV3,
  'etcd-login': etcdLogin,
  postgres,
  'postgres-major': postgresMajor,
};
