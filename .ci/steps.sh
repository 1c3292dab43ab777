# The steps that run, full and changed share. They work in the root of the checkout.

set -euo pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
jdk=$(sh -c '. "$0" && echo "$jdk"' varve-cli/src/dist/lib/launcher.sh)
export JAVA_HOME=$jdk
# The launcher would otherwise build its start-up cache in the background.
export VARVE_AOT=off

# Every build has the same modules, because a changed class path would be compiled again.
maven=(mvn -B -ntp -Pchecks,import,peers,mutation)
without_archives=(-Dexec.skip -Dassembly.skipAssembly)
# The parts of .ci/full that try what the build ships. Each has a function check_NAME.
shipped=(packages release examples python)

step() { printf '\n== [%d s] %s\n' "$SECONDS" "$*"; }

fail() {
  printf '\nFAILED: %s\n' "$*" >&2
  exit 1
}

# build [MAVEN'S ARGUMENT...]: compiles what has changed, and writes each module's class path.
build() {
  step "building"
  "${maven[@]}" -q package -DskipTests "$@"
}

# tool [JVM OPTION...] CLASS ARGUMENT...: runs a program of varve-checks, or the formatter.
tool() {
  local module=testing/varve-checks
  "$jdk/bin/java" "@$module/javac.args" -XX:+UseParallelGC -XX:TieredStopAtLevel=1 \
    -cp "$module/target/classes:$(< $module/target/test.classpath)" "$@"
}

# changed_since COMMIT: lists the new and changed files. If the clone lacks that commit, lists all.
changed_since() {
  local base
  base=$(git rev-parse -q --verify "$1^{commit}" || git hash-object -t tree /dev/null)
  git diff --name-only --diff-filter=d "$base"
  git ls-files --others --exclude-standard
}

# lint LIST [FORMATTER'S OPTION]: checks the Java files among those that the file LIST names.
lint() {
  sed -n '/\.java$/p' "$1" > "$work/java"
  step "formatter, Error Prone and NullAway on $(wc -l < "$work/java") files"
  [ -s "$work/java" ] || return 0
  tool com.google.googlejavaformat.java.Main ${2:---dry-run --set-exit-if-changed} "@$work/java" ||
    fail "the files above are not formatted; .ci/changed COMMIT formats those changed since COMMIT"
  # The examples are in no module; examples/run compiles them.
  sed '/^examples\//d' "$work/java" > "$work/compiled"
  tool dev.varve.checks.Lint "$work/compiled" || fail "the linters reported the findings above"
}

# Prints the number that chooses this tree's share of the tests.
share_number() {
  echo "${VARVE_SHARE:-$("$jdk/bin/java" -cp varve-core/target/test-classes dev.varve.testing.Share)}"
}

# select_tests part NAME, or share NUMBER: prints lines of a tier, a module and a test class.
select_tests() {
  tool dev.varve.checks.Parts "$@" \
    $(git ls-files -co --exclude-standard | sed -n 's|/src/test/java/.*||p' | LC_ALL=C sort -u) ||
    fail "the tests and .ci/parts disagree; see CONTRIBUTING.md"
}

# run_tests SELECTION: runs the test classes in a file of such lines, one tier after the other.
run_tests() {
  local tier modules options
  for tier in $(awk '!seen[$1]++ { print $1 }' "$1"); do
    case $tier in
      fast) options=() ;;
      slow) options=('-Dvarve.tags=slow & !soak & !acceptance') ;;
      soak) options=(-Psoak -Dvarve.soakMinutes=30) ;;
      acceptance)
        options=(-Pacceptance)
        install_programs
        ;;
    esac
    awk -v tier="$tier" '$1 == tier { print $3 }' "$1" > "$work/includes"
    modules=$(awk -v tier="$tier" '$1 == tier { print $2 }' "$1" | sort -u | paste -sd, -)
    step "$tier tests of $(wc -l < "$work/includes") classes"
    "${maven[@]}" -pl "$modules" -am package "${options[@]}" "${without_archives[@]}" \
      -Denforcer.skip -Dmdep.skip ${VARVE_SHARE:+"-Dvarve.share=$VARVE_SHARE"} \
      "-Dsurefire.includesFile=$work/includes" ||
      fail "a test of the tier $tier failed. To run the same tests again: $repeat"
  done
  if grep -rhos 'outside test data is missing: [^";]*' --include='TEST-*.xml' . | sort -u | grep .; then
    echo "The acceptance tests that read this data were skipped."
  fi
}

install_programs() {
  [ -z "${tools:-}" ] || return 0
  step "programs for the acceptance tests"
  # PostgreSQL does not run as root, so other users must be able to read this directory.
  tools=${VARVE_TOOLS:-/var/cache/varve-acceptance}
  .ci/install "$tools"
  export PATH=$tools/bin:$PATH VARVE_PG_BIN=$tools/postgresql/bin NODE_PATH=$tools/node_modules
}

check_packages() {
  install_programs
  .ci/packages
}

check_release() {
  step "source jars, Javadoc and SBOMs"
  "${maven[@]}" -q -Prelease package -DskipTests "${without_archives[@]}"
}

check_windows() {
  step "the fast tests of the core and of SQL, with the file rules of Windows"
  "${maven[@]}" -pl varve-core,varve-sql -am package "${without_archives[@]}" \
    -Dvarve.testArgs=-Dvarve.windowsRules=true
}

check_examples() {
  install_programs
  step "examples"
  examples/run
}

check_recipes() {
  step "the recipes for Quarkus and Keycloak"
  examples/run recipes
}

check_python() {
  install_programs
  step "the Python package"
  integrations/python/check "$tools/python"
}

# Runs a share of the slow and acceptance tests, and one check of what the build ships.
run_share() {
  local number
  number=$(share_number)
  step "share $number"
  repeat="VARVE_SHARE=$number .ci/full share"
  select_tests share "$number" > "$work/selection"
  run_tests "$work/selection"
  "check_${shipped[number % ${#shipped[@]}]}"
}
