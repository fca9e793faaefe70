name: Set up Java and Maven
description: Installs the JDK and the Maven release that development uses.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
      with:
        distribution: temurin
        java-version: "25"
    # The runner's own Maven changes without notice, so it only downloads the pinned release.
    - shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn --batch-mode --quiet --strict-checksums dependency:unpack \
          "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" "-DoutputDirectory=$PWD"
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
