import { accessSteps, installSteps, type PackageManager, reportsStep } from './github-steps.js';

const jobDefaults = `permissions:
  actions: read
  contents: read
  id-token: write

defaults:
  run: { shell: bash }`;

const clusterVariables = `env:
  CLUSTER: \${{ inputs.cluster }}
  ENVIRONMENT: \${{ inputs.environment }}
  MOULT_KEY_PAIR: \${{ vars.MOULT_KEY_PAIR }}`;

const planArtifact = 'plan.${{ inputs.cluster }}.${{ inputs.environment }}';
const onDefaultBranch = "github.ref == format('refs/heads/{0}', github.event.repository.default_branch)";

/** The job that lists each cluster in each environment. `filter` is a jq program. */
const listJob = (install: string, filter: string): string => `  list:
    runs-on: ubuntu-latest
    outputs:
      clusters: \${{ steps.list.outputs.clusters }}
    steps:
${install}
      - id: list
        run: |
          clusters=$(moult list --json | jq -c ${filter})
          echo "clusters=$clusters" >>"$GITHUB_OUTPUT"`;

const everyCluster = (
  install: string,
): string => `# Plans and rehearses every cluster of moult.config.ts. A push to the default branch also applies the changes, except to
# environments with requireRehearsal: for those, a person starts moult-apply.yml with the command in this run's summary.
#
# Set up in the repository:
#   variables  MOULT_ROLE (or MOULT_ROLE_<environment>): an IAM role with the trust policy in ../moult-trust-policy.json,
#                and the permissions of both moult policy ENV and moult policy ENV --images
#              AWS_REGION and MOULT_KEY_PAIR, unless moult.config.ts names them
#              MOULT_KNOWN_HOSTS, with a bastion: its lines of known_hosts
#   secret     MOULT_SSH_KEY: the private key of that key pair, which a bastion must accept too
name: Moult

on:
  pull_request:
  push:
    branches: [main, master]
  workflow_dispatch:

${jobDefaults}

jobs:
${listJob(install, '.')}

  cluster:
    name: \${{ matrix.cluster }} in \${{ matrix.environment }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        include: \${{ fromJSON(needs.list.outputs.clusters) }}
    uses: ./.github/workflows/moult-cluster.yml
    with:
      cluster: \${{ matrix.cluster }}
      environment: \${{ matrix.environment }}
      adopted: \${{ matrix.adopted }}
      # Required reviewers cannot be this gate, because most GitHub plans lack them in private repositories.
      apply: \${{ github.event_name == 'push' && !matrix.requireRehearsal }}
    secrets: inherit
`;

const planOne = (
  install: string,
): string => `# Plans and rehearses one cluster in one environment. moult.yml calls this once for each.
name: Moult cluster

on:
  workflow_call:
    inputs:
      cluster: { type: string, required: true }
      environment: { type: string, required: true }
      adopted: { type: boolean, required: true }
      apply: { type: boolean, required: true }

${jobDefaults}

${clusterVariables}

jobs:
  plan:
    runs-on: ubuntu-latest
    outputs:
      changes: \${{ steps.plan.outputs.changes }}
    steps:
${install}
${accessSteps}
      - name: Copy the pinned image to this account and region
        run: moult build "$ENVIRONMENT" --cluster "$CLUSTER" --locked
      - id: plan
        name: Plan
        run: |
          code=0
          moult plan "$ENVIRONMENT" --cluster "$CLUSTER" --out plan.json || code=$?
          if [ "$code" = 2 ]; then echo changes=true >>"$GITHUB_OUTPUT"; else exit "$code"; fi
${rehearsalSteps}
${reportsStep('plan')}

  apply:
    needs: plan
    if: inputs.apply && needs.plan.outputs.changes == 'true'
    uses: ./.github/workflows/moult-apply.yml
    with:
      cluster: \${{ inputs.cluster }}
      environment: \${{ inputs.environment }}
      run: \${{ github.run_id }}
    secrets: inherit
`;

const rehearsalSteps = `      # The local cloud needs root. The files that root writes must be readable for the uploads.
      - if: steps.plan.outputs.changes == 'true' && !inputs.adopted
        name: Rehearse
        run: |
          trap 'sudo chown -R "$(id -u)" .' EXIT
          sudo --preserve-env env PATH="$PATH" moult rehearse "$ENVIRONMENT" --cluster "$CLUSTER" --record rehearsal.json
      - if: steps.plan.outputs.changes == 'true' && inputs.adopted
        name: Check the image
        run: moult rehearse "$ENVIRONMENT" --cluster "$CLUSTER" --record rehearsal.json
      - if: steps.plan.outputs.changes == 'true'
        uses: actions/upload-artifact@v4
        with:
          name: ${planArtifact}
          overwrite: true
          path: |
            plan.json
            rehearsal.json
      - if: steps.plan.outputs.changes == 'true' && !inputs.apply && github.event_name != 'pull_request'
        name: Print the command that applies this plan
        run: |
          echo "To apply this plan: \\\`gh workflow run moult-apply.yml -f cluster=$CLUSTER -f environment=$ENVIRONMENT -f run=$GITHUB_RUN_ID\\\`" |
            tee -a "$GITHUB_STEP_SUMMARY"`;

const applyOne = (
  install: string,
): string => `# Applies the plan that a run of moult.yml saved. To resume an upgrade that stopped, start it again with the same inputs.
name: Moult apply

on:
  workflow_call:
    inputs:
      cluster: { type: string, required: true }
      environment: { type: string, required: true }
      run: { type: string, required: true }
  workflow_dispatch:
    inputs:
      cluster: { type: string, required: true, description: Cluster }
      environment: { type: string, required: true, description: Environment }
      run: { type: string, required: true, description: Id of the run whose plan you have reviewed }

${jobDefaults}

${clusterVariables}

jobs:
  apply:
    if: ${onDefaultBranch}
    runs-on: ubuntu-latest
    environment: \${{ inputs.environment }}
    concurrency: moult.\${{ inputs.cluster }}.\${{ inputs.environment }}
    steps:
${install}
${accessSteps}
      # The plan is kept outside the checkout, so that an artifact cannot replace the project's files.
      - uses: actions/download-artifact@v4
        with:
          name: ${planArtifact}
          path: \${{ runner.temp }}/plan
          run-id: \${{ inputs.run }}
          github-token: \${{ github.token }}
      - name: Apply
        run: moult apply "$ENVIRONMENT" "$RUNNER_TEMP/plan/plan.json" --cluster "$CLUSTER" --rehearsal "$RUNNER_TEMP/plan/rehearsal.json" --backup
${reportsStep('apply')}
`;

/** The steps of a called workflow, for a job of a matrix. */
const forMatrix = (steps: string): string => steps.replaceAll('inputs.', 'matrix.');

const backUpAll = (
  install: string,
): string => `# Backs up every cluster that Moult created, daily. It uses the variables and the secret that moult.yml lists.
# GitHub can delay or drop scheduled runs, so monitor moult status, which reports an overdue backup.
name: Moult backup

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

${jobDefaults}

jobs:
${listJob(install, "'map(select(.adopted | not))'")}

  # This job has no GitHub environment, whose reviewers would have to approve each backup. It is not in the concurrency
  # group of apply, where it would cancel a pending job: the cluster's lease keeps the two apart.
  backup:
    name: \${{ matrix.cluster }} in \${{ matrix.environment }}
    needs: list
    if: needs.list.outputs.clusters != '[]'
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        include: \${{ fromJSON(needs.list.outputs.clusters) }}
    steps:
${install}
${forMatrix(accessSteps)}
      - name: Back up
${forMatrix(clusterVariables).replaceAll(/^/gm, '        ')}
        run: moult backup "$ENVIRONMENT" --cluster "$CLUSTER"
${forMatrix(reportsStep('backup'))}
`;

const issuer = 'token.actions.githubusercontent.com';

/**
 * The trust policy of the workflows' role. `plan` and `backup` have the subject of their pull request or branch, and `apply` that of its environment.
 * https://docs.github.com/actions/reference/security/oidc
 */
const trustPolicy = {
  Version: '2012-10-17',
  Statement: [
    {
      Effect: 'Allow',
      Principal: { Federated: `arn:aws:iam::ACCOUNT_ID:oidc-provider/${issuer}` },
      Action: 'sts:AssumeRoleWithWebIdentity',
      Condition: {
        StringEquals: { [`${issuer}:aud`]: 'sts.amazonaws.com' },
        StringLike: {
          [`${issuer}:sub`]: [
            'pull_request',
            'ref:refs/heads/main',
            'ref:refs/heads/master',
            'environment:*',
          ].map((subject) => `repo:REPOSITORY:${subject}`),
        },
      },
    },
  ],
};

/** The GitHub workflows and their role's trust policy, by path. Pure. */
export function githubFiles(manager: PackageManager): Readonly<Record<string, string>> {
  const install = installSteps(manager);
  return {
    '.github/workflows/moult.yml': everyCluster(install),
    '.github/workflows/moult-cluster.yml': planOne(install),
    '.github/workflows/moult-apply.yml': applyOne(install),
    '.github/workflows/moult-backup.yml': backUpAll(install),
    '.github/moult-trust-policy.json': `${JSON.stringify(trustPolicy, null, 2)}\n`,
  };
}
