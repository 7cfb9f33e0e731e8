# Fails if a check fails or is inconclusive, a metric regresses, or a part of the baseline cannot be compared.
# `npx --no` runs the project's own flatline, and never installs a package of that name from the registry.
name: flatline
on:
  pull_request:
  push:
    branches: [main, master]
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # Caches Toxiproxy and the other programs that flatline installs. Caches are immutable, so the key includes the config file.
      - uses: actions/cache@v6
        with:
          path: ~/.cache/flatline
          key: flatline-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('**/flatline.config.ts') }}
          restore-keys: flatline-${{ runner.os }}-${{ runner.arch }}-
      - name: Check the detector
        run: |
          set -o pipefail
          npx --no -- flatline detectors check ./my-detector.ts --interval 1s | sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
      - name: Run all projects
        run: npx --no -- flatline run
      - name: Compare with the baseline
        run: |
          save='npx --no -- flatline run --project "simulated,live" --update-baseline'
          if test ! -e flatline-baseline.json; then
            note="There is no baseline, so regressions that fail no check go unnoticed. Run \`$save\` and commit flatline-baseline.json."
            echo "::warning title=No baseline::$note"
            echo "$note" >> "$GITHUB_STEP_SUMMARY"
          elif ! npx --no -- flatline compare latest --baseline; then
            note="If the change is intended, delete flatline-baseline.json, run \`$save\` and commit the new file."
            echo "::error title=Baseline::$note"
            echo "$note" >> "$GITHUB_STEP_SUMMARY"
            exit 1
          fi
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: flatline
          path: |
            .flatline/runs
            .flatline/compare
          include-hidden-files: true
