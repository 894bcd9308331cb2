name: Set up Maven
description: Installs the Maven that the build requires; the runners and Debian have older ones.

runs:
  using: composite
  steps:
    - shell: bash
      env:
        VERSION: 3.10.3
        SHA512: 7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
      run: |
        cd "$RUNNER_TEMP"
        archive=apache-maven-$VERSION-bin.tar.gz
        curl --fail --silent --show-error --remote-name "https://archive.apache.org/dist/maven/maven-3/$VERSION/binaries/$archive"
        echo "$SHA512  $archive" | sha512sum --check
        tar -xzf "$archive"
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
