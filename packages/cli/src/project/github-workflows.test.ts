import { expect, test } from 'vitest';
import { githubFiles } from './github-workflows.js';

const files = githubFiles({ name: 'npm' }, ['staging', 'prod-eu']);

test('each environment has a trust policy, which accepts neither a pull request nor another environment', () => {
  expect(Object.keys(files).filter((path) => path.endsWith('.json'))).toEqual([
    '.github/moult-trust-policy.staging.json',
    '.github/moult-trust-policy.prod-eu.json',
  ]);
  expect(JSON.parse(files['.github/moult-trust-policy.prod-eu.json'] ?? '')).toHaveProperty(
    'Statement.0.Condition',
    {
      StringEquals: {
        'token.actions.githubusercontent.com:aud': 'sts.amazonaws.com',
        'token.actions.githubusercontent.com:sub': [
          'repo:REPOSITORY:environment:prod-eu',
          'repo:REPOSITORY:environment:prod-eu.unattended',
        ],
      },
    },
  );
});

test("the jobs that run a pull request's code get neither an OIDC token nor a secret", () => {
  const [pullRequest, others] = (files['.github/workflows/moult.yml'] ?? '').split('\n  cluster:\n');
  expect(pullRequest).toContain('moult rehearse');
  expect(pullRequest).not.toMatch(/id-token|secrets[.:]|^ {4}environment:/m);
  expect(others).toContain("if: github.ref == format('refs/heads/{0}'");
});
