import { expect, test } from 'vitest';
import { commandLines } from './user-data-commands.js';

test.each([
  ['- ["mkfs.ext4", "/dev/xvdf"]', '- mkfs.ext4 /dev/xvdf'],
  ['- [rm,-rf,/data]', '- rm -rf /data'],
  ['runcmd:\n- - "mkfs.ext4"\n  - "/dev/xvdf"\n- - ls\n  - /', 'runcmd:\n- mkfs.ext4 /dev/xvdf\n- ls /'],
  ['- content: "#!/bin/sh\\nmkfs.ext4 /dev/xvdf\\n"', '#!/bin/sh\nmkfs.ext4 /dev/xvdf\n'],
  [
    '#cloud-config\n{"packages":["fdisk"],"runcmd":[["rm","-rf","/data"],"a b"],"write_files":[{"content":"x\\nmkfs /dev/b"}],"wipe":true}',
    'rm -rf /data\na b\nx\nmkfs /dev/b\nwipe: true',
  ],
])('%j', (written, read) => {
  expect(commandLines(written)).toBe(read);
});

test('multipart documents and their base64 files are decoded', () => {
  const content = Buffer.from('#!/bin/sh\nmkfs.ext4 /dev/xvdf # the disk for the data\n').toString('base64');
  const document = JSON.stringify({
    write_files: [{ content }],
    runcmd: [['mkfs.ext4', '-L', 'my data', '/dev/b']],
  });
  const read = commandLines(`--x\nContent-Type: text/cloud-config\n\n${document}\n--x--`);
  expect(read).toContain('\nmkfs.ext4 /dev/xvdf #');
  expect(read).toContain('\nmkfs.ext4 -L my data /dev/b\n');
});

test.each([
  '[ -n "$(lsblk -no FSTYPE /dev/xvdf)" ] || mkfs.ext4 /dev/xvdf',
  'rm -rf /tmp/{a,b}/*',
  'echo -e "n\\np\\n1" | fdisk /dev/xvdf',
  '{ not json }',
])('a script stays as it is: %s', (line) => {
  expect(commandLines(line)).toBe(line);
});
