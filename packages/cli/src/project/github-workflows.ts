import {
  accessSteps,
  installSteps,
  type PackageManager,
  reportsStep,
  terraformStep,
} from './github-steps.js';
import { formatTrustPolicy, unattendedSuffix } from './github-trust-policy.js';

const signInPermissions = 'permissions: { actions: read, contents: read, id-token: write }';
const readPermissions = 'permissions: { contents: read }';

const shellDefaults = `defaults:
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

/** The steps of a called workflow, for a job of a matrix. */
const forMatrix = (steps: string): string => steps.replaceAll('inputs.', 'matrix.');

const rehearsePullRequest = (
  install: string,
): string => `  # A pull request's code is not trusted, so this job has no AWS role and no secret. An adopted cluster's check needs both.
  rehearse:
    name: rehearse \${{ matrix.cluster }} in \${{ matrix.environment }}
    needs: list
    if: github.event_name == 'pull_request' && needs.list.outputs.clusters != '[]'
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        include: \${{ fromJSON(needs.list.outputs.clusters) }}
    steps:
${install}
${terraformStep}
      # GitHub checks out a merge commit, whose first parent is the base. A cluster that the base lacks starts from its own definition.
      - name: Rehearse
        env:
          CLUSTER: \${{ matrix.cluster }}
          ENVIRONMENT: \${{ matrix.environment }}
        run: |
          base="$RUNNER_TEMP/base"
          mkdir "$base"
          git archive HEAD^ | tar -x -C "$base"
          ln -s "$PWD/node_modules" "$base"
          defined='[]'
          if [ -e "$base/moult.config.ts" ]; then defined=$(cd "$base" && moult list --json); fi
          from=$(jq -r 'if any(.cluster == env.CLUSTER and .environment == env.ENVIRONMENT) then "HEAD^" else "HEAD" end' <<<"$defined")
          trap 'sudo chown -R "$(id -u)" .' EXIT
          sudo --preserve-env env PATH="$PATH" moult rehearse "$ENVIRONMENT" --cluster "$CLUSTER" --from "$from"
${forMatrix(reportsStep('rehearse'))}`;

const everyCluster = (
  manager: PackageManager,
): string => `# A pull request rehearses every cluster of moult.config.ts. A push to the default branch plans, rehearses and applies the changes,
# except to environments with requireRehearsal: for those, a person starts moult-apply.yml with the command in this run's summary.
#
# Set up for each environment ENV:
#   GitHub environments  ENV and ENV${unattendedSuffix}, both restricted to the default branch. Only ENV may have required reviewers.
#   secret               MOULT_SSH_KEY, in both of them and not in the repository: the private key of ENV's key pair, which a bastion
#                          must accept too
#   variables            MOULT_ROLE_ENV, with _ for each dash: an IAM role with the trust policy in ../moult-trust-policy.ENV.json,
#                          and the permissions of both moult policy ENV and moult policy ENV --images
#                        AWS_REGION and MOULT_KEY_PAIR, unless moult.config.ts names them
#                        MOULT_KNOWN_HOSTS, with a bastion: its lines of known_hosts
name: Moult

on:
  pull_request:
  push:
    branches: [main, master]
  workflow_dispatch:

${readPermissions}

${shellDefaults}

jobs:
${listJob(installSteps(manager), `'map(select(.copyDestination | not) | select(env.GITHUB_EVENT_NAME != "pull_request" or (.adopted | not)))'`)}

${rehearsePullRequest(installSteps(manager, 2))}

  cluster:
    name: \${{ matrix.cluster }} in \${{ matrix.environment }}
    needs: list
    if: ${onDefaultBranch}
    ${signInPermissions}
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

${signInPermissions}

${shellDefaults}

${clusterVariables}

jobs:
  plan:
    runs-on: ubuntu-latest
    environment: \${{ inputs.environment }}${unattendedSuffix}
    outputs:
      changes: \${{ steps.plan.outputs.changes }}
    steps:
${install}
${terraformStep}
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
      - if: steps.plan.outputs.changes == 'true' && !inputs.apply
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

${signInPermissions}

${shellDefaults}

${clusterVariables}

jobs:
  apply:
    if: ${onDefaultBranch}
    runs-on: ubuntu-latest
    environment: \${{ inputs.environment }}
    concurrency: moult.\${{ inputs.cluster }}.\${{ inputs.environment }}
    steps:
${install}
${terraformStep}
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

const backUpAll = (
  install: string,
): string => `# Backs up every cluster that Moult created, daily. It uses the variables and the secret that moult.yml lists.
# GitHub can delay or drop scheduled runs, so monitor moult status, which reports an overdue backup.
name: Moult backup

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

${readPermissions}

${shellDefaults}

jobs:
${listJob(install, "'map(select(.adopted or .copyDestination | not))'")}

  # This job uses the GitHub environment without reviewers, who would have to approve each backup. It is not in the
  # concurrency group of apply, where it would cancel a pending job: the cluster's lease keeps the two apart.
  backup:
    name: \${{ matrix.cluster }} in \${{ matrix.environment }}
    needs: list
    if: ${onDefaultBranch} && needs.list.outputs.clusters != '[]'
    runs-on: ubuntu-latest
    environment: \${{ matrix.environment }}${unattendedSuffix}
    ${signInPermissions}
    strategy:
      fail-fast: false
      matrix:
        include: \${{ fromJSON(needs.list.outputs.clusters) }}
    steps:
${install}
${terraformStep}
${forMatrix(accessSteps)}
      - name: Back up
${forMatrix(clusterVariables).replaceAll(/^/gm, '        ')}
        run: moult backup "$ENVIRONMENT" --cluster "$CLUSTER"
${forMatrix(reportsStep('backup'))}
`;

/**
 * The GitHub workflows and each environment's trust policy, by path. Without environments, there is one policy with the placeholder
 * `ENVIRONMENT`. Pure.
 */
export function githubFiles(
  manager: PackageManager,
  environments: readonly string[] = [],
): Readonly<Record<string, string>> {
  const install = installSteps(manager);
  const policies = (environments.length === 0 ? ['ENVIRONMENT'] : environments).map(
    (environment) =>
      [`.github/moult-trust-policy.${environment}.json`, formatTrustPolicy(environment)] as const,
  );
  return {
    '.github/workflows/moult.yml': everyCluster(manager),
    '.github/workflows/moult-cluster.yml': planOne(install),
    '.github/workflows/moult-apply.yml': applyOne(install),
    '.github/workflows/moult-backup.yml': backUpAll(install),
    ...Object.fromEntries(policies),
  };
}
