/** The encodings and line endings in which an editor or shell may save a file. The clean text ends in one line feed. */
export const ways: readonly (readonly [how: string, save: (clean: string) => Uint8Array])[] = [
  ['clean', (text) => Buffer.from(text)],
  ['with a byte-order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['with line ends of Windows', (text) => Buffer.from(onWindows(text))],
  ['with both', (text) => Buffer.from(`\ufeff${onWindows(text)}`)],
  ['by Windows PowerShell', (text) => Buffer.from(`\ufeff${onWindows(text)}`, 'utf16le')],
  ['in UTF-16 the other way round', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['after edits on two systems', (text) => Buffer.from(text.replace('\n', '\r\n'))],
  ['with blank lines at its end', (text) => Buffer.from(`${text}\n\r\n`)],
  ['without a last newline', (text) => Buffer.from(text.trimEnd())],
];

function onWindows(text: string): string {
  return text.replaceAll('\n', '\r\n');
}
