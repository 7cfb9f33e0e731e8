# Runs the scenarios on two machines, merges the results, and fails if a check fails or a metric regresses.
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
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      # Caches Toxiproxy and the other programs that flatline installs. Caches are immutable, so the key includes the config file.
      - uses: actions/cache@v5
        with:
          path: ~/.cache/flatline
          key: flatline-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('**/flatline.config.ts') }}
          restore-keys: flatline-${{ runner.os }}-${{ runner.arch }}-
      - run: npx --no -- flatline doctor
      - run: npx --no -- flatline detectors check ./my-detector.ts
      # Exit codes 1 to 3 (failed, inconclusive, invalid) are ignored here: the report job evaluates the checks across all shards.
      # npx also exits 1 if it cannot start flatline, so the step checks that a run was completed.
      - run: |
          npx --no -- flatline run --shard ${{ matrix.shard }}/2 --reporter terminal || test $? -le 3
          test -e .flatline/latest
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: shard-${{ matrix.shard }}
          path: .flatline/runs
          include-hidden-files: true
  report:
    needs: run
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      # Annotates failed checks, and writes the job summary, junit.xml and report.html.
      - run: npx --no -- flatline merge shards/*
      # Fails if a metric is worse than in the committed baseline, or if one of its configurations is missing.
      - run: |
          save='run this and commit flatline-baseline.json: npx --no -- flatline run --project simulated --update-baseline'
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
