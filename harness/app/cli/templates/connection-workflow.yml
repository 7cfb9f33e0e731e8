# Tests the heartbeat of heartbeat.mjs in virtual time and through Toxiproxy, and fails if a scenario fails.
# `npx --no` runs the project's own flatline, and never installs a package of that name from the registry.
name: flatline
on:
  pull_request:
  push:
    branches: [main, master]
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      # Caches Toxiproxy. Caches are immutable, so the key includes the config file.
      - uses: actions/cache@v5
        with:
          path: ~/.cache/flatline
          key: flatline-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('**/flatline.config.ts') }}
          restore-keys: flatline-${{ runner.os }}-${{ runner.arch }}-
      # Annotates failed checks, and writes the job summary, junit.xml and report.html.
      - run: npx --no -- flatline run
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: flatline
          path: .flatline/runs
          include-hidden-files: true
