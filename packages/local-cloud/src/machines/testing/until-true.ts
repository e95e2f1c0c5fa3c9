/** Returns shell code that polls a condition up to 400 times, since program startup time depends on the host's load. */
export function untilTrue(condition: string): string {
  return `looks=0; until ${condition} || [ $((looks += 1)) -gt 400 ]; do sleep 0.05; done`;
}
