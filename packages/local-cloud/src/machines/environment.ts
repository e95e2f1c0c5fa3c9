/** The file in an instance's boot directory with the lines to add to /etc/environment at boot. */
export const environmentFile = 'environment';

/** The marker that precedes each of the cloud's lines in /etc/environment, so that exactly those can be removed. */
const environmentMark = '# Set by the local cloud at boot; the next line is not part of any image.';

/** The settings that AWS tools on an instance need to reach the local cloud. */
export interface CloudEnvironment {
  /** Undefined if instances cannot reach the endpoint. */
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
}

/**
 * Renders the cloud's lines for /etc/environment, each preceded by the marker comment. The region is set twice, because botocore reads
 * `AWS_DEFAULT_REGION` and other SDKs read `AWS_REGION`: https://docs.aws.amazon.com/sdkref/latest/guide/feature-region.html
 */
export function environmentLines({ endpoint, region }: CloudEnvironment, caFile?: string): string {
  const variables = {
    AWS_ENDPOINT_URL: endpoint,
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
    AWS_CA_BUNDLE: endpoint && caFile,
  };
  return Object.entries(variables)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${environmentMark}\n${name}=${value}\n`)
    .join('');
}

/**
 * Returns shell code that replaces the cloud's lines in /etc/environment. Other lines are kept; the cloud's come last and so take
 * precedence. The file is written in place, because it may be open or mounted.
 */
export function environmentScript(directory: string): string {
  return `kept=$(sed '/^${environmentMark}$/{$!N;d}' /etc/environment 2>/dev/null)
{ [ -z "$kept" ] || printf '%s\\n' "$kept"; cat ${directory}/${environmentFile}; } >/etc/environment
chmod 644 /etc/environment
`;
}

/** Removes the cloud's lines from the text of /etc/environment, for capturing an image. */
export function withoutCloud(text: string): string {
  const lines = text.split('\n');
  return lines
    .filter((line, index) => line !== environmentMark && lines[index - 1] !== environmentMark)
    .join('\n');
}
