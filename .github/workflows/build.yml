name: Build

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: build-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    uses: ./.github/workflows/steps.yml
    with:
      script: .ci/run

  # Not a step of .ci/run, which must pass without Docker.
  testcontainers:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: ./mvnw -B -ntp verify -Ptestcontainers
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-testcontainers
          path: '**/target/*-reports'
          retention-days: 14
          overwrite: true
