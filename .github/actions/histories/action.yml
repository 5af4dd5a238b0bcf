name: public histories
description: Unpacks the test data of Knossos, Porcupine and Elle, and sets CLEW_HISTORIES.
inputs:
  url:
    description: A .tar.gz of the folders that docs/internals/developing.md lists.
    required: true
runs:
  using: composite
  steps:
    - shell: bash
      env:
        URL: ${{ inputs.url }}
      run: |
        if [ -z "$URL" ]; then
          echo "::warning::The comparisons with other checkers are skipped. Set the variable CLEW_HISTORIES_URL."
          exit
        fi
        mkdir -p "$RUNNER_TEMP/histories"
        curl -fsSL --max-time 300 "$URL" | tar -xz -C "$RUNNER_TEMP/histories"
        echo "CLEW_HISTORIES=$RUNNER_TEMP/histories" >>"$GITHUB_ENV"
