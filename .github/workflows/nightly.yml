# Simulates seeds that no earlier run has used; they are derived from the time. A failure prints the
# command that replays its seed. Also runs the tests with real services, which take too long for CI.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    strategy:
      fail-fast: false
      matrix:
        include:
          - test: SimulationTest
            amount: -Dsim.seconds=3600
          - test: MemberSimulationTest
            amount: -Dsim.count=5000
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-maven
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Simulate new seeds
        run: mvn test -Dtest='${{ matrix.test }}#newSeedsPass' ${{ matrix.amount }}
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.test }}
          path: target/surefire-reports

  services:
    uses: ./.github/workflows/ci.yml
    with:
      parts: '["services"]'
