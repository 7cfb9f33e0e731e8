# Tests the heartbeat of heartbeat.mjs in virtual time and through Toxiproxy, and fails if a scenario fails or regresses.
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
      # Fails if a metric is worse than in the committed baseline, or if one of its configurations is missing.
      - run: |
          save='run this and commit flatline-baseline.json: npx --no -- flatline run --project "heartbeat,own" --update-baseline'
          if test ! -e flatline-baseline.json; then
            echo "::warning title=No baseline::Regressions that fail no check go unnoticed. To catch them, $save"
          elif ! npx --no -- flatline compare latest --baseline --fail-on-missing; then
            echo "::error title=Baseline::The comparison failed. If the change is intended, $save"
            exit 1
          fi
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: flatline
          path: .flatline/runs
          include-hidden-files: true
