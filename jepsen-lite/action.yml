name: jepsen-lite
description: Tests your servers under partitions, crashes and power loss.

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
  version:
    description: The release of the tester, such as v1.0.0. By default, the tag after the @.
    default: ""
  release:
    description: The URL of a directory with the files of that release, in place of GitHub's.
    default: ""
  artifact:
    description: The name under which the report is kept. By default, one that no other job has.
    default: ""

outputs:
  verdict:
    description: good, violation or unknown.
    value: ${{ steps.test.outputs.verdict }}

runs:
  using: composite
  steps:
    # Inputs reach the script only as variables, so that no shell reads them.
    - id: test
      shell: bash
      run: sh "$GITHUB_ACTION_PATH/ci/job.sh"
      env:
        JEPSEN_SYSTEM: ${{ inputs.system }}
        JEPSEN_NODE: ${{ inputs.node }}
        JEPSEN_WORKLOAD: ${{ inputs.workload }}
        JEPSEN_NEMESIS: ${{ inputs.nemesis }}
        JEPSEN_WITHIN: ${{ inputs.within }}
        JEPSEN_SEED: ${{ inputs.seed }}
        JEPSEN_ARGUMENTS: ${{ inputs.arguments }}
        JEPSEN_REPORT: ${{ inputs.report }}
        JEPSEN_VERSION: ${{ inputs.version || github.action_ref }}
        JEPSEN_RELEASE: ${{ inputs.release }}
        JEPSEN_REPOSITORY: ${{ github.action_repository }}
    - if: always()
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact || steps.test.outputs.artifact }}
        path: ${{ inputs.report }}
