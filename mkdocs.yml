# The manual as a site. Build it with docs/site/build.
site_name: clew
site_description: Linearizability testing for distributed systems
site_dir: build/site
use_directory_urls: false # The site is also read from file://.
hooks: [docs/site/hooks.py]
extra_css: [site/style.css]
exclude_docs: |
  /site/*
  !/site/style.css
  !/site/logo.svg

extra:
  polyfills: [assets/file-worker.js] # hooks.py writes it.

theme:
  name: material
  font: false # The default fonts come from another host.
  logo: site/logo.svg
  favicon: site/logo.svg
  features:
    - content.code.copy
    - navigation.footer
    - navigation.sections
    - search.highlight
    - toc.follow
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: custom
      accent: custom
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: custom
      accent: custom

plugins:
  - search:
      separator: '[\s\-,:!=\[\]()"`/{}]+|\.(?!\d)'

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # The anchors of GitHub.

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

nav:
  - Overview: index.md
  - Start:
      - Install clew: guides/install.md
      - Tutorial: guides/tutorial.md
      - Concepts: guides/concepts.md
      - If you know Jepsen: guides/jepsen.md
      - Troubleshooting: guides/troubleshooting.md
  - Describe:
      - Describe your store: guides/your-system.md
      - Start from a Compose file: guides/images.md
      - Test membership changes: guides/members.md
      - Test a store with many groups: guides/groups.md
  - Test:
      - Run a test: guides/how-it-works.md
      - Test over SSH: guides/ssh.md
      - Test an existing cluster: guides/existing.md
  - Search:
      - Search for rare bugs: guides/explore.md
      - Use the simulator: guides/simulator.md
      - See inside a server: guides/inside.md
  - Fix:
      - Read a finding: guides/debugging.md
      - Verify a fix: guides/verify-a-fix.md
  - Automate:
      - Run it nightly: guides/ci.md
      - Browse stored runs: guides/serve.md
      - Certify a release: guides/certify.md
  - Without a cluster:
      - Check a history: guides/histories.md
      - Use the C++ library: guides/library.md
  - Reference:
      - Runs:
          - Commands and options: reference/options.md
          - Environment: reference/environment.md
          - Systems: reference/systems.md
          - Clusters: reference/clusters.md
          - Workloads: reference/workloads.md
          - Faults: reference/faults.md
          - Schedules: reference/schedules.md
          - Campaigns: reference/campaigns.md
      - Results:
          - Verdicts and exit codes: reference/verdicts.md
          - Coverage: reference/coverage.md
          - Transactions: reference/transactions.md
          - Crash states: reference/crash-states.md
          - Raft messages: reference/raft-messages.md
      - Files:
          - The TOML file: reference/system-file.md
          - Images: reference/images.md
          - Client protocol: reference/client-protocol.md
          - Model protocol: reference/model-protocol.md
          - Formats: reference/formats.md
      - Faults, scenarios and checks: reference/catalogue.md
      - Glossary: reference/glossary.md
  - About:
      - Real bugs: reference/bugs.md
      - Measurements: reference/measurements.md
      - Compatibility: reference/compatibility.md
      - Changes: changelog.md
  - Internals:
      - Architecture: source/harness/README.md
      - Build and test: internals/developing.md
      - Extend clew: internals/extending.md
      - The checker: internals/checker.md
      - The search: internals/search.md
