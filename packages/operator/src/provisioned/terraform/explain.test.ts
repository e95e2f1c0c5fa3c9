import { expect, test } from 'vitest';
import { explain } from './explain.js';

test.each([
  [
    'AWS account ID not allowed: 1',
    'Terraform found credentials of another account than Moult: unset AWS_ACCESS_KEY_ID or AWS_PROFILE, whichever is not meant',
  ],
  ['Terraform 1.5.7 is too old.', 'install Terraform 1.10 or newer, or name one in MOULT_TERRAFORM'],
  ['NoSuchBucket', 'run the setup of this account first'],
])('the error "%s" has its own advice', (summary, advice) => {
  expect(explain([{ severity: 'error', summary, detail: '' }], 'terraform.log')).toEqual({
    sentence: summary,
    advice,
  });
});
