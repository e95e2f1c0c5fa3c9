const setUp = `      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: 22, cache: npm }
      - run: npm ci`;

const signIn = `      - uses: hashicorp/setup-terraform@v3
        with: { terraform_version: 1.11.4, terraform_wrapper: false }
      - uses: aws-actions/configure-aws-credentials@v4
        with:
          role-to-assume: \${{ vars[format('MOULT_ROLE_{0}', inputs.environment)] || vars.MOULT_ROLE }}
          aws-region: \${{ inputs.region || vars.AWS_REGION }}
      - name: Store the SSH key
        env:
          KEY: \${{ secrets.MOULT_SSH_KEY }}
        run: |
          (umask 077 && printf '%s\\n' "$KEY" >"$RUNNER_TEMP/ssh-key")
          echo "MOULT_IDENTITY_FILE=$RUNNER_TEMP/ssh-key" >>"$GITHUB_ENV"`;

const permissions = `permissions:
  contents: read
  id-token: write`;

const everyCluster = `# Plans and rehearses every cluster of moult.config.ts on a pull request. On the default branch, it also applies the changes.
#
# Set up in the repository:
#   variables     MOULT_ROLE (or MOULT_ROLE_<environment>): the IAM role to assume through OIDC; AWS_REGION; MOULT_KEY_PAIR
#   secret        MOULT_SSH_KEY: the private key of that key pair
#   environments  one for each of Moult's. Give it required reviewers: without them, apply does not wait for an approval.
name: Moult

on:
  pull_request:
  push:
    branches: [main, master]

${permissions}

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      clusters: \${{ steps.list.outputs.clusters }}
    steps:
${setUp}
      - id: list
        shell: bash
        run: |
          clusters=$(npx moult list --json | jq -c .)
          echo "clusters=$clusters" >>"$GITHUB_OUTPUT"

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
      region: \${{ matrix.region || '' }}
    secrets: inherit
`;

const oneCluster = `# One cluster in one environment. moult.yml calls this once for each.
name: Moult cluster

on:
  workflow_call:
    inputs:
      cluster: { type: string, required: true }
      environment: { type: string, required: true }
      region: { type: string, required: false }

${permissions}

env:
  CLUSTER: \${{ inputs.cluster }}
  ENVIRONMENT: \${{ inputs.environment }}
  MOULT_KEY_PAIR: \${{ vars.MOULT_KEY_PAIR }}

jobs:
  plan:
    runs-on: ubuntu-latest
    outputs:
      changes: \${{ steps.plan.outputs.changes }}
    steps:
${setUp}
${signIn}
      - name: Copy the pinned image to this account and region
        run: npx moult build "$ENVIRONMENT" --cluster "$CLUSTER" --locked
      - id: plan
        name: Plan
        run: |
          code=0
          npx moult plan "$ENVIRONMENT" --cluster "$CLUSTER" --out plan.json || code=$?
          if [ "$code" = 2 ]; then echo changes=true >>"$GITHUB_OUTPUT"; else exit "$code"; fi
      # The local cloud needs root.
      - if: steps.plan.outputs.changes == 'true'
        name: Rehearse
        run: sudo --preserve-env env PATH="$PATH" npx moult rehearse "$ENVIRONMENT" --cluster "$CLUSTER" --record rehearsal.json
      - if: steps.plan.outputs.changes == 'true'
        uses: actions/upload-artifact@v4
        with:
          name: moult-\${{ inputs.cluster }}-\${{ inputs.environment }}
          path: |
            plan.json
            rehearsal.json

  apply:
    needs: plan
    if: github.event_name == 'push' && needs.plan.outputs.changes == 'true'
    runs-on: ubuntu-latest
    environment: \${{ inputs.environment }}
    concurrency: moult-\${{ inputs.cluster }}-\${{ inputs.environment }}
    steps:
${setUp}
${signIn}
      - uses: actions/download-artifact@v4
        with:
          name: moult-\${{ inputs.cluster }}-\${{ inputs.environment }}
      - name: Apply
        run: npx moult apply "$ENVIRONMENT" plan.json --cluster "$CLUSTER" --rehearsal rehearsal.json
`;

/**
 * The GitHub workflow files by path. The per-cluster jobs are a separate, reusable workflow, because only then can each cluster skip its
 * approval when nothing changes.
 */
export const githubWorkflows: Readonly<Record<string, string>> = {
  '.github/workflows/moult.yml': everyCluster,
  '.github/workflows/moult-cluster.yml': oneCluster,
};
