version: 2
updates:
  # The libraries that the build bundles into the package are devDependencies, so their updates reach users too.
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    versioning-strategy: increase
    ignore:
      # The types follow the major version of Node.js in package.json.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
    # The packages of a group require matching versions of each other.
    groups:
      commander:
        patterns: [commander, '@commander-js/*']
      oxlint:
        patterns: [oxlint, oxlint-tsgolint]
      parquet:
        patterns: [hyparquet, hyparquet-writer]
      pdf:
        patterns: [pdfkit, '@types/pdfkit', fontkit]
      stryker:
        patterns: ['@stryker-mutator/*']
      vega:
        patterns: [vega, vega-lite]
      vitest:
        patterns: [vitest, '@fast-check/vitest']

  # Covers .github/workflows and action.yml. Copy an update by hand to the guides, and to
  # harness/app/cli/templates/workflow.yml.
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']

  - package-ecosystem: docker
    directory: /docker
    schedule:
      interval: weekly
    ignore:
      # The image follows the major version of Node.js in package.json.
      - dependency-name: node
        update-types: ['version-update:semver-major']
