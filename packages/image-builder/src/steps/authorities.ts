import { rootCertificates } from 'node:tls';
import { certificatesIn, type UploadedFile } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { BuildRefused } from '../build-refused.js';
import { describeEnd, succeeded, type Machine } from '../machine/machine.js';
import { rootOnly, type Provisioning } from './provision.js';
import { workDir } from './work-dir.js';

const variable = 'MOULT_BUILD_CA_BUNDLE';

/** The CA bundle is on tmpfs, so that the image trusts no more CAs than its base. */
const bundle = `${workDir}/authorities.pem`;
const wgetConfig = `${workDir}/wgetrc`;

/** Variables that override the system CA bundle for curl, OpenSSL (and so Python and Ruby), pip, git, Node.js and the AWS CLI. */
const readers = [
  'CURL_CA_BUNDLE',
  'SSL_CERT_FILE',
  'REQUESTS_CA_BUNDLE',
  'PIP_CERT',
  'GIT_SSL_CAINFO',
  'NODE_EXTRA_CA_CERTS',
  'AWS_CA_BUNDLE',
];

/** Reads the user's additional CA certificates; null if none are configured. Throws {@link BuildRefused}, naming the variable. */
function customCaCertificates(environment: Provisioning['environment']): string | null {
  try {
    return certificatesIn(environment, variable) ?? null;
  } catch (cause) {
    throw new BuildRefused('definition', `${errorMessage(cause)}.`, {
      cause,
    });
  }
}

/** Returns the variables that make build scripts trust the additional CAs, if any are configured. */
export function authorityVariables(environment: Provisioning['environment']): readonly [string, string][] {
  if (customCaCertificates(environment) === null) return [];
  return [...readers.map((name): [string, string] => [name, bundle]), ['WGETRC', wgetConfig]];
}

/** Returns the files to upload with the additional and the default CAs, or none if no CA bundle is configured. */
export function authorityFiles({ environment }: Pick<Provisioning, 'environment'>): readonly UploadedFile[] {
  const own = customCaCertificates(environment);
  if (own === null) return [];
  // The files are world-readable, because apt downloads as an unprivileged user.
  const open = { ...rootOnly, mode: 0o644 };
  return [
    { ...open, path: bundle, content: Buffer.from(`${[own.trimEnd(), ...rootCertificates].join('\n')}\n`) },
    { ...open, path: wgetConfig, content: Buffer.from(`ca_certificate = ${bundle}\n`) },
  ];
}

/** Returns the apt configuration line that selects the CA bundle. */
export function aptCaSetting(): string {
  return `Acquire::https::CaInfo "${bundle}";\n`;
}

/** Appends the base image's CA certificates to the uploaded bundle. */
export async function mergeCaBundles(
  machine: Machine,
  { signal }: Pick<Provisioning, 'signal'>,
): Promise<void> {
  const joined = `chmod 755 ${workDir} && if [ -f /etc/ssl/certs/ca-certificates.crt ]; then cat /etc/ssl/certs/ca-certificates.crt >>${bundle}; fi`;
  const outcome = await machine.run(joined, { deadlineSeconds: 60, signal });
  if (succeeded(outcome)) return;
  const end = describeEnd(outcome.ended);
  throw new BuildRefused('provisioning', `Merging ${variable} with the base image's CA certificates ${end}.`);
}
