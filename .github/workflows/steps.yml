# Runs each step of .ci/run or .ci/nightly as a separate job.
name: Steps

on:
  workflow_call:
    inputs:
      script:
        description: Path of the script
        type: string
        required: true

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  SCRIPT: ${{ inputs.script }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          steps=$("$SCRIPT" --list | jq -cRn '[inputs]')
          echo "steps=$steps" >>"$GITHUB_OUTPUT"

  step:
    name: ${{ matrix.step }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the compatibility and lint steps read released commits
          persist-credentials: false
      - uses: ./.github/actions/setup
      - if: matrix.step == 'dubbo' # its tests run in a network namespace
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: '"$SCRIPT" "$STEP"'
        env:
          STEP: ${{ matrix.step }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ inputs.script == '.ci/run' && 'gate' || 'nightly' }}-${{ matrix.step }}
          path: |
            **/target/*-reports
            **/target/it/**/build.log
            target/released/*.txt
          retention-days: 14
          overwrite: true
