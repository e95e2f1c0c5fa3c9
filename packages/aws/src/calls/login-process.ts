import { loginCredentials } from './login-credentials.js';

// Terraform reads the credentials from standard output without showing them. Errors go to standard error, without a stack trace.
try {
  process.stdout.write(await loginCredentials(process.env, Date.now()));
} catch (error) {
  // eslint-disable-next-line no-restricted-syntax -- Terraform waits for this program: it loads no more than it must
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
