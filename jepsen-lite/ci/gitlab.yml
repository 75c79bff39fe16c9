# A job for GitLab's include; see jepsen-lite/docs/ci.md. A release has it as jepsen-lite.gitlab-ci.yml.
spec:
  inputs:
    system:
      description: The YAML file that describes your servers. Give this or node.
      default: ""
    node:
      description: The command of a program that speaks Maelstrom's protocol.
      default: ""
    workload:
      description: Required with node.
      default: ""
    nemesis:
      description: Only these faults, joined by +.
      default: ""
    within:
      description: How long to search, such as 10m. By default, a system is tested until its plan is complete, and a node for 2m.
      default: ""
    seed:
      description: The first seed. By default, each run of the job has other seeds.
      default: ""
    arguments:
      description: More arguments of "jepsen-lite run", one on each line.
      default: ""
    report:
      description: The directory for the report.
      default: jepsen-lite-report
    release:
      description: The URL of a directory with the files of the release.
      default: https://github.com/OWNER/raft-kv/releases/download/v0.1.0-SNAPSHOT
    job:
      description: The name of the job.
      default: jepsen-lite
    image:
      description: It needs curl, and either apt-get or Java 25.
      default: python:3-trixie
---
"$[[ inputs.job ]]":
  image: $[[ inputs.image ]]
  # Inputs reach the script only as variables, so that no shell reads them.
  variables:
    JEPSEN_SYSTEM: { value: "$[[ inputs.system ]]", expand: false }
    JEPSEN_NODE: { value: "$[[ inputs.node ]]", expand: false }
    JEPSEN_WORKLOAD: { value: "$[[ inputs.workload ]]", expand: false }
    JEPSEN_NEMESIS: { value: "$[[ inputs.nemesis ]]", expand: false }
    JEPSEN_WITHIN: { value: "$[[ inputs.within ]]", expand: false }
    JEPSEN_SEED: { value: "$[[ inputs.seed ]]", expand: false }
    JEPSEN_ARGUMENTS: { value: "$[[ inputs.arguments ]]", expand: false }
    JEPSEN_REPORT: { value: "$[[ inputs.report ]]", expand: false }
    JEPSEN_RELEASE: { value: "$[[ inputs.release ]]", expand: false }
    JEPSEN_VERSION: { value: 0.1.0-SNAPSHOT }
  script:
    - curl --fail --silent --show-error --location --retry 3 --output .jepsen-lite-job.sh --url "$JEPSEN_RELEASE/jepsen-lite-job.sh"
    - sh .jepsen-lite-job.sh
  artifacts:
    when: always
    paths: ["$[[ inputs.report ]]"]
    reports:
      junit: $[[ inputs.report ]]/junit.xml
