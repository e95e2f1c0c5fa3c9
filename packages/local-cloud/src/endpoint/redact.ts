/** Matches the last name segment of parameters that may contain a secret. Their values are never logged. */
const secret =
  /(^|\.)(UserData|KeyMaterial|PublicKeyMaterial|Password|NewPassword|OldPassword|SecretAccessKey|SessionToken|SecurityToken|WebIdentityToken|SAMLAssertion|TokenCode|SecretString|SecretBinary|Plaintext|CiphertextBlob|PrivateKey|PresignedUrl)(\.Value)?$/i;

/** Services whose `Value` parameter may contain a secret. */
const secretValues = new Set(['ssm', 'secretsmanager', 'kms']);

/** Longer values are truncated, because the log only needs to identify the call. */
const longest = 1000;

/** Parameters that are never truncated, because they are needed to compare calls with policies. */
const keptWhole = new Set(['Names', 'PolicyDocument']);

/** Returns the parameters for the call log, with secrets redacted and long values truncated. */
export function redact(
  service: string,
  parameters: Readonly<Record<string, string>>,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(parameters).map(([name, value]) => [
      name,
      isSecret(service, name) ? '(redacted)' : keptWhole.has(name) ? value : cut(value),
    ]),
  );
}

function isSecret(service: string, name: string): boolean {
  return secret.test(name) || (secretValues.has(service) && /(^|\.)Value$/.test(name));
}

function cut(value: string): string {
  return value.length > longest ? `${value.slice(0, longest)}… (${value.length} characters)` : value;
}
