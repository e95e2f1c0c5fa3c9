import parse from 'parse-duration';

/**
 * Parses a Go duration ("63.79ms", "1h2m0.5s", "0", "-1ns") into milliseconds; null if it is invalid. Format:
 * https://pkg.go.dev/time#ParseDuration
 */
export function goDurationMs(text: string): number | null {
  return /^(0|-?(\d+(\.\d+)?(ns|us|µs|ms|s|m|h))+)$/.test(text) ? parse(text) : null;
}
