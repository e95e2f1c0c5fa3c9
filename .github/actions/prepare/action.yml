name: prepare
description: Installs Node.js and the npm packages, and restores the caches that the tests use.
inputs:
  part:
    description: The part of a matrix, so that each part has a cache of its own.
    default: ''
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version-file: .nvmrc
        cache: npm
    # Installed as the runner's user, because npm under sudo would not use the cache of setup-node.
    - run: npm ci --ignore-scripts
      shell: bash
    - uses: hashicorp/setup-terraform@v3
      with: { terraform_version: 1.11.4, terraform_wrapper: false }
    # The AWS provider, moto and the downloads for images. Built images live in Docker and are not cached.
    - uses: actions/cache@v4
      with:
        path: |
          .moult/sources
          .moult/cache
        key: image-sources-${{ github.job }}-${{ inputs.part }}-${{ hashFiles('images/**/image.ts', 'images/**/sources.lock.json', 'packages/rehearsal/src/bootstrap/moto-requirements.txt') }}
        restore-keys: image-sources-
