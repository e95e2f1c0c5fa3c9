/** Returns shell code that waits up to 20 s until these local ports accept connections. */
export function untilListening(...ports: readonly number[]): string {
  const open = '(exec 3<>/dev/tcp/127.0.0.1/$port) 2>/dev/null';
  return `timeout 20 bash -c 'for port in ${ports.join(' ')}; do until ${open}; do sleep 0.1; done; done'`;
}
