import { expect, test } from 'vitest';
import { explain } from './explain.js';

test.each([
  [
    'AWS account ID not allowed: 1',
    'Terraform found credentials of another account than Moult: unset AWS_ACCESS_KEY_ID or AWS_PROFILE, whichever belongs to the wrong account',
  ],
  ['Terraform 1.5.7 is too old.', 'install Terraform 1.10 or newer, or set MOULT_TERRAFORM to its path'],
  ['NoSuchBucket', 'run the setup of this account first'],
])('the error "%s" has its own advice', (summary, advice) => {
  expect(explain([{ severity: 'error', summary, detail: '' }], 'terraform.log')).toEqual({
    sentence: summary,
    advice,
  });
});
