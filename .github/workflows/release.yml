# Publishes the release of a tag such as v5.0.0; see CONTRIBUTING.md. Only the last job may write, and
# it runs no code of the project or its libraries.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  check-tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Compare the tag with the version and the changelog
        run: |
          version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' pom.xml)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but pom.xml has the version $version."
            exit 1
          fi
          if ! grep -qxF "## $version" src/site/markdown/changelog.md; then
            echo "::error::changelog.md has no section for $version."
            exit 1
          fi

  test:
    needs: check-tag
    uses: ./.github/workflows/ci.yml
    with:
      parts: '["unit", "live", "services"]'

  build:
    needs: check-tag
    strategy:
      matrix:
        # The bundled runtime is a copy of the JDK that builds it, so each architecture needs a runner.
        include:
          - architecture: amd64
            runner: ubuntu-24.04
          - architecture: arm64
            runner: ubuntu-24.04-arm
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-maven
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          # The runner's own copy may lack the latest security fixes.
          check-latest: true
      - name: Build the release files
        run: mvn -Prelease -DskipTests package
      - name: Check that the packaged program runs and calls itself the release of this commit
        run: |
          dpkg-deb --extract target/dist/*.deb "$RUNNER_TEMP/package"
          env -u JAVA_HOME "$RUNNER_TEMP/package/usr/lib/heartbeat4j/bin/ha" version | tee "$RUNNER_TEMP/version"
          grep -qx "build: *release, commit $(git rev-parse HEAD)" "$RUNNER_TEMP/version"
      - name: Install and remove the archive
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends iputils-arping
          tar -C "$RUNNER_TEMP" -xzf target/dist/*.tar.gz
          sudo "$RUNNER_TEMP"/heartbeat4j-*/install.sh
          env -u JAVA_HOME ha version
          sudo /usr/lib/heartbeat4j/install.sh --remove
      - name: Install and remove the RPM
        run: |
          docker run --rm --init --volume "$PWD/target/dist:/dist:ro" almalinux:9 \
            sh -ec 'dnf install -y /dist/*.rpm; ha version; dnf remove -y heartbeat4j'
      - uses: actions/upload-artifact@v7
        with:
          name: dist-${{ matrix.architecture }}
          path: target/dist
          if-no-files-found: error

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write # creates the release
      id-token: write # signs the provenance
      attestations: write # stores it
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: dist-*
      - name: Merge the files and the checksums of both architectures
        run: |
          mkdir release
          sort -k 2 dist-*/SHA256SUMS >release/SHA256SUMS
          mv dist-*/heartbeat4j* release
          cd release
          sha256sum --check --strict SHA256SUMS
      - uses: actions/attest-build-provenance@v3
        # Most private repositories may not store attestations.
        if: ${{ !github.event.repository.private }}
        with:
          subject-path: release/*
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          MANUAL: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}/src/site/markdown
        run: |
          gh release create "$GITHUB_REF_NAME" release/* --verify-tag --title "heartbeat4j ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($MANUAL/changelog.md), and how to [install]($MANUAL/install.md) or [upgrade]($MANUAL/install.md#upgrade)."
