# The tests that re-measure other people's software, long statistics and exhaustive sweeps.
name: nightly
on:
  schedule:
    - cron: '23 3 * * *'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      # real systems need namespaces, which AppArmor refuses to ordinary users of this image
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # the test of the image is skipped unless its base image is present
      - run: docker pull node:24-bookworm-slim
      # the test of Node.js for Windows is skipped without wine
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends wine wine64
      - run: npm ci
      - run: npm run test:nightly
