name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      parts:
        description: The options of test/run, as a JSON array
        type: string
        required: true

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  lint:
    runs-on: ubuntu-24.04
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
      - run: mvn test-compile -Plint

  test:
    strategy:
      fail-fast: false
      matrix:
        # Each test of "test/run --all" belongs to exactly one of the default parts.
        part: ${{ fromJSON(inputs.parts || '["unit", "live"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      # The tests use Debian 12's packages, including its Heartbeat.
      image: debian:12
      # The live tests create namespaces and mounts, and need an init that reaps killed daemons.
      # Some also limit processes, and a private cgroup namespace has no controller for that.
      options: --privileged --init --cgroupns=host
    env:
      LANG: C.UTF-8
    steps:
      - name: Install the build tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils ca-certificates curl git procps
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup-maven
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Let commands find the JDK where JAVA_HOME is cleared, as under ssh and systemd
        run: ln -s "$JAVA_HOME" /usr/lib/jvm/temurin-25
      - name: Allow the user namespace of the demo without root, which Ubuntu's kernel restricts
        if: matrix.part == 'live'
        run: sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install micromamba, which fetches other versions of PostgreSQL
        if: matrix.part == 'services'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - name: Run the tests
        run: test/run --${{ matrix.part }}
      - name: Fail if a test was skipped
        run: test ! -s target/skipped-tests.txt
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.part }}
          path: target/*-reports
