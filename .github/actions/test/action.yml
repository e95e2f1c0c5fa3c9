name: test
description: Runs a test script of package.json as root, and uploads its output if it fails.
inputs:
  script:
    description: The script's name.
    required: true
  options:
    description: Its options, separated by spaces.
    default: ''
  artifact:
    description: A name for the uploaded output that is unique in the workflow run.
    required: true
runs:
  using: composite
  steps:
    # The local cloud needs root for loop devices, routes and network namespaces.
    - shell: bash
      env:
        SCRIPT: ${{ inputs.script }}
        OPTIONS: ${{ inputs.options }}
      run: |
        read -ra options <<<"$OPTIONS"
        sudo --preserve-env=CI env PATH="$PATH" XDG_CACHE_HOME="$PWD/.moult/cache" npm run "$SCRIPT" -- "${options[@]}"
    # Caches and uploads are read by the runner's user.
    - if: always()
      shell: bash
      run: sudo chown -R "$(id -u):$(id -g)" .
    - if: failure() || cancelled()
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: |
          test-output
          .moult/logs
          .moult/reports
        include-hidden-files: true
