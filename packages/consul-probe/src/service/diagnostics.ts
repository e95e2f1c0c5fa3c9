import type { UnitDiagnostics } from '@moult/service';

const peersFile = '/var/lib/moult/data/consul/raft/peers.json';

/** The causes that the log of a Consul server shows. */
export const diagnostics: UnitDiagnostics = {
  unit: 'consul',
  ready: /Consul agent running!/,
  error: /\[ERROR\]|^==> (Error|failed)|^(panic|fatal error): /,
  quote: (line) => line.replace(/^.*?\[ERROR\] |^==> /, ''),
  signatures: [
    {
      pattern: /^==> (Error parsing|failed to parse)|invalid config key/,
      kind: 'bad-setting',
      message: 'Consul rejects its settings',
    },
    {
      pattern: /recovery failed to parse peers\.json/,
      kind: 'blocked',
      message: 'an invalid peers.json keeps Consul from starting',
      remedy: {
        instruction:
          'The file is needed only to recover a lost quorum. Unless you are doing that, move it aside and restart Consul.',
        command: {
          via: 'ssh',
          words: [`sudo -u consul mv ${peersFile} ${peersFile}.invalid && sudo systemctl restart consul`],
        },
      },
    },
    {
      pattern: /Unrecognized msg type|failed to apply request|unsupported snapshot version/i,
      kind: 'wrong-version',
      message: "this version of Consul cannot use the cluster's data",
    },
    {
      pattern: /refusing to rejoin cluster because server has been offline/,
      kind: 'stale-data',
      message: 'it was offline for longer than server_rejoin_age_max',
    },
    {
      pattern:
        /(Failed to start Raft|^panic): .*(invalid database|checksum error|invalid freelist|page \d+ already freed|WAL is corrupt)|CRC checksum failed/,
      kind: 'damaged-data',
      message: 'its data is damaged',
    },
  ],
};
