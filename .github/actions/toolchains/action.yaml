name: Toolchains
description: Installs what CONTRIBUTING.md requires of a machine. The scripts fetch Go by themselves.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: actions/setup-python@v7
      with:
        python-version-file: .python-version
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - shell: bash
      working-directory: ${{ runner.temp }}
      run: |
        maven=3.10.3
        mvn -q -B dependency:copy -Dartifact="org.apache.maven:apache-maven:$maven:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$maven-bin.tar.gz"
        echo "$PWD/apache-maven-$maven/bin" >>"$GITHUB_PATH"
    # The runner's default compiler does not know C23, and this is its newest.
    - if: runner.os == 'Linux'
      shell: bash
      run: sudo ln -sf /usr/bin/gcc-14 /usr/local/bin/gcc
