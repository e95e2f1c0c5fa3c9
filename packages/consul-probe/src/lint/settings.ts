import type { AgentSelf } from '../client/agent.js';

/**
 * Reads a value of the agent's runtime configuration from the first of `paths` that exists. Newer versions moved TLS to `TLS.InternalRPC`
 * and gossip verification to `StaticRuntimeConfig`. Source: https://github.com/hashicorp/consul,
 * agent/config/testdata/TestRuntimeConfig_Sanitize.golden
 */
export function settingOf({ settings }: AgentSelf, ...paths: readonly string[]): unknown {
  for (const path of paths) {
    let value: unknown = settings;
    for (const name of path.split('.')) value = isRecord(value) ? value[name] : undefined;
    if (value !== undefined) return value;
  }
  return undefined;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
