/** How a project installs its dependencies. A pnpm `version` is omitted if `package.json` names one, because the action refuses two. */
export type PackageManager =
  | { readonly name: 'npm' }
  | { readonly name: 'pnpm'; readonly version?: number }
  | { readonly name: 'yarn'; readonly isClassic: boolean };

function installCommands(manager: PackageManager): readonly string[] {
  if (manager.name !== 'yarn') return [manager.name === 'pnpm' ? 'pnpm install --frozen-lockfile' : 'npm ci'];
  // By default, Yarn 2 and later create no node_modules, in which the later steps find `moult`.
  const install = manager.isClassic
    ? 'yarn install --frozen-lockfile'
    : 'YARN_NODE_LINKER=node-modules yarn install --immutable';
  return ['corepack enable', install];
}

/**
 * The steps that check out the project and put its `moult` on the PATH. `npx` would download another package if Moult were missing. `depth`
 * is the number of commits to fetch. Pure.
 */
export function installSteps(manager: PackageManager, depth = 1): string {
  const version =
    manager.name === 'pnpm' && manager.version !== undefined
      ? [`        with: { version: ${String(manager.version)} }`]
      : [];
  return [
    '      - uses: actions/checkout@v4',
    ...(depth === 1 ? [] : [`        with: { fetch-depth: ${String(depth)} }`]),
    ...(manager.name === 'pnpm' ? ['      - uses: pnpm/action-setup@v4', ...version] : []),
    '      - uses: actions/setup-node@v4',
    // The action's cache would run Yarn before Corepack has selected its version.
    `        with: { node-version: 26${manager.name === 'yarn' ? '' : `, cache: ${manager.name}`} }`,
    '      - name: Install',
    '        run: |',
    ...installCommands(manager).map((command) => `          ${command}`),
    '          echo "$PWD/node_modules/.bin" >>"$GITHUB_PATH"',
  ].join('\n');
}

/** The step that installs Terraform. */
export const terraformStep = `      - uses: hashicorp/setup-terraform@v3
        with: { terraform_version: 1.11.4, terraform_wrapper: false }`;

/**
 * The steps that give a job AWS credentials and SSH access. Moult, Terraform and the AWS CLI each assume the role with the token
 * file, and do so again before their session ends. `aws-actions/configure-aws-credentials` would export keys that expire after an hour.
 */
export const accessSteps = `      # An OIDC token lasts five minutes. It is renewed until the job ends, so that a run can outlast the role's session.
      - name: Sign in to AWS
        env:
          VARIABLES: \${{ toJSON(vars) }}
          ENVIRONMENT: \${{ inputs.environment }}
          REGION: \${{ vars.AWS_REGION }}
        run: |
          # The name of a variable cannot contain a dash, and GitHub stores it in upper case.
          name=MOULT_ROLE_$(tr a-z- A-Z_ <<<"$ENVIRONMENT")
          ROLE=$(jq -r --arg name "$name" 'with_entries(.key |= ascii_upcase) | .[$name] // .MOULT_ROLE // ""' <<<"$VARIABLES")
          : "\${ROLE:?set the variable $name}"
          token="$RUNNER_TEMP/oidc-token"
          renew() {
            printf 'Authorization: Bearer %s' "$ACTIONS_ID_TOKEN_REQUEST_TOKEN" |
              curl -fsS --max-time 15 --retry 3 -H @- "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=sts.amazonaws.com" |
              jq -je .value >"$token.new" && mv "$token.new" "$token"
          }
          umask 077
          renew
          while sleep 60; do renew || true; done </dev/null >/dev/null 2>&1 &
          cut -d. -f2 "$token" | tr _- /+ | jq -Rr '@base64d | fromjson | "The role must trust the subject " + .sub' || true
          {
            echo "AWS_ROLE_ARN=$ROLE"
            echo "AWS_ROLE_SESSION_NAME=moult-$GITHUB_RUN_ID"
            echo "AWS_WEB_IDENTITY_TOKEN_FILE=$token"
            if [ -n "$REGION" ]; then echo "AWS_REGION=$REGION"; fi
          } >>"$GITHUB_ENV"
      - name: Set up SSH
        env:
          KEY: \${{ secrets.MOULT_SSH_KEY }}
          KNOWN_HOSTS: \${{ vars.MOULT_KNOWN_HOSTS }}
        run: |
          umask 077
          printf '%s\\n' "$KEY" | tr -d '\\r' >"$RUNNER_TEMP/ssh-key"
          echo "MOULT_IDENTITY_FILE=$RUNNER_TEMP/ssh-key" >>"$GITHUB_ENV"
          if [ -n "$KNOWN_HOSTS" ]; then
            mkdir -p ~/.ssh
            printf '%s\\n' "$KNOWN_HOSTS" | tr -d '\\r' >>~/.ssh/known_hosts
          fi`;

/** The step that keeps a job's reports and logs, however it ends. The rest of `.moult` holds snapshots of the cluster's data. Pure. */
export function reportsStep(job: 'plan' | 'rehearse' | 'apply' | 'backup'): string {
  return `      - if: always()
        name: Upload the reports and logs
        uses: actions/upload-artifact@v4
        with:
          name: reports.${job}.\${{ inputs.cluster }}.\${{ inputs.environment }}.\${{ github.run_attempt }}
          include-hidden-files: true
          if-no-files-found: ignore
          path: |
            .moult/*/*/reports
            .moult/*/*/*.log
            .moult/logs
            .moult/reports
            !.moult/reports/*/work`;
}
