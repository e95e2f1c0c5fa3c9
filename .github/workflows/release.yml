name: release
on:
  workflow_dispatch:
    inputs:
      first:
        description: No package has a release tag yet
        type: boolean
        default: false
concurrency: release
permissions:
  contents: read

jobs:
  tested:
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read
    steps:
      - name: Require a green ci run for this commit
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          result=$(gh run list --repo "$GITHUB_REPOSITORY" --workflow ci.yml --event push --commit "$GITHUB_SHA" \
            --limit 1 --json conclusion --jq '.[0].conclusion // ""')
          if [ "$result" != success ]; then
            echo "::error::The ci workflow has not passed for $GITHUB_SHA (${result:-not finished})."
            exit 1
          fi

  packages:
    needs: tested
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      attestations: write
      # npm's provenance statement, and that of the packed files, are signed with the identity of this run.
      id-token: write
    outputs:
      commit: ${{ steps.released.outputs.commit }}
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v4
        with: { node-version-file: .nvmrc, cache: npm }
      - run: npm ci --ignore-scripts
      - run: npx nx run-many -t build pack-check --exclude=tag:bakes
      - run: |
          git config user.name "github-actions[bot]"
          git config user.email "github-actions[bot]@users.noreply.github.com"
      # A version, a changelog and a tag for every package that has changed.
      - run: npx nx release --skip-publish ${{ inputs.first && '--first-release' || '' }}
      # Fails before anything is published if main has moved on.
      - run: git push --follow-tags --atomic --dry-run
      - id: released
        run: echo "commit=$(git rev-parse HEAD)" >> "$GITHUB_OUTPUT"
      # Provenance is refused unless the manifest names the repository it was built from; only this run knows it.
      - run: npx tsx tools/src/release/main.ts "git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: |
          npm config set "//$(node -p 'new URL(process.argv[1]).host' "$(npm config get registry)")/:_authToken" "$NPM_TOKEN"
          npx nx release publish
        env:
          NPM_CONFIG_PROVENANCE: 'true'
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
      # Tags are pushed only for versions that were published. After a failure, a new run publishes the remaining packages.
      - run: git push --follow-tags --atomic
      - run: npx tsx tools/src/pack-release/main.ts packed
      - uses: actions/attest-build-provenance@v2
        with: { subject-path: packed/*.tgz }
      - uses: actions/upload-artifact@v4
        with: { name: packages, path: packed }

  images:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
      attestations: write
      id-token: write
    strategy:
      matrix:
        release:
          - infra-setup
          - infra-v1
          - infra-v2
          - infra-v3
          - infra-etcd-v1
          - infra-etcd-v2
          - infra-etcd-v3
          - infra-postgres-v1
          - infra-postgres-v2
          - infra-postgres-v3
    steps:
      - uses: actions/checkout@v4
        with: { ref: '${{ needs.packages.outputs.commit }}' }
      - uses: actions/setup-node@v4
        with: { node-version-file: .nvmrc, cache: npm }
      - uses: hashicorp/setup-terraform@v3
        with: { terraform_version: 1.11.4, terraform_wrapper: false }
      - run: npm ci --ignore-scripts
      - run: npx nx run ${{ matrix.release }}:artifact
      - run: echo "$TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        env:
          TOKEN: ${{ github.token }}
      - id: pushed
        run: npx tsx --conditions=@moult/source tools/src/push-image/main.ts ${{ matrix.release }} "ghcr.io/$GITHUB_REPOSITORY_OWNER/" >> "$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v2
        with:
          subject-name: ${{ steps.pushed.outputs.name }}
          subject-digest: ${{ steps.pushed.outputs.digest }}
          push-to-registry: true
