name: Set up the build
description: Installs the JDKs and micromamba. The scripts in .ci install the other programs that a step needs.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        # The last one is the default.
        java-version: |
          25
          17
        cache: maven
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - shell: bash
      run: echo "JAVA_HOME_25=$JAVA_HOME_25_X64" >>"$GITHUB_ENV"
