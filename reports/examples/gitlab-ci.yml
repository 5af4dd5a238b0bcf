# clew every night in GitLab: include it, and make a pipeline schedule.
# Needs a runner whose containers are privileged: namespaces and /dev/net/tun; see ./clew doctor.
stages:
  - faults

clew:
  stage: faults
  image: debian:12
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "web"
  parallel: 4
  timeout: 2 hours
  variables:
    CLEW_CACHE: $CI_PROJECT_DIR/.clew-cache
    RUNNER_SCRIPT_TIMEOUT: 105m # A job that reaches its own timeout saves no cache and no artifacts.
  cache:
    # The results of earlier nights tell new failures from known ones.
    key: clew-store-$CI_NODE_INDEX
    when: always
    paths:
      - store/*/20*/results.json
      - .clew-cache/
  before_script:
    - ./clew doctor
  script:
    - ./clew test-all reports/examples/matrix.toml --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --rerun-on-fail 5
  after_script:
    # Not through the link, which artefacts do not follow.
    - cp store/test-all/latest/junit.xml store/test-all/latest/summary.md .
  artifacts:
    when: always
    expire_in: 30 days
    paths:
      - junit.xml
      - summary.md
      - store/*/20*/report.html
      - store/*/20*/run.json
      - store/*/20*/history.jsonl
      - store/*/20*/schedule.toml
    reports:
      junit: junit.xml
