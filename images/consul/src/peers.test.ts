// @module-tag programs
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const script = readFileSync(join(import.meta.dirname, '../recipe/files/lib/peers'), 'utf8');

/** Stand-ins for the guest's libraries. EC2 answers with an empty page, and then with one address on each page. */
const libraries = `await_imds() { :; }
setting() { :; }
required() { echo dev; }
imds() { echo 10.0.0.1; }
aws_call() {
  case $4 in
  *'&NextToken=a%2Bb%2F%3D') echo '<privateIpAddress>10.0.0.2</privateIpAddress><nextToken>last</nextToken>' ;;
  *'&NextToken=last') echo '<privateIpAddress>10.0.0.3</privateIpAddress><privateIpAddress>10.0.0.1</privateIpAddress>' ;;
  *) echo '<reservationSet/><nextToken>a+b/=</nextToken>' ;;
  esac
}
`;

test('a server finds its peers on every page of the listing, even after an empty one', () => {
  const found = execFileSync('sh', ['-c', libraries + script.replaceAll(/^\. .*$/gm, '')], {
    encoding: 'utf8',
  });
  expect(found).toBe('10.0.0.2\n10.0.0.3\n');
});
