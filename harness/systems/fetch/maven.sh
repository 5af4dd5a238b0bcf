# shellcheck shell=sh
# clew_maven FOLDER LOCK GROUP:ARTIFACT:VERSION... copies jars of Maven Central and all that they need into FOLDER.
# LOCK has the output of `sha256sum FOLDER/*.jar`.
clew_maven() (
  if ! command -v mvn >/dev/null; then
    echo "ERROR: there is no mvn here; install Maven" >&2
    exit 1
  fi
  folder=$1 lock=$2
  shift 2
  {
    echo '<project><modelVersion>4.0.0</modelVersion><groupId>x</groupId><artifactId>x</artifactId><version>1</version><dependencies>'
    printf '%s\n' "$@" |
      sed -E 's|(.*):(.*):(.*)|<dependency><groupId>\1</groupId><artifactId>\2</artifactId><version>\3</version></dependency>|'
    echo '</dependencies></project>'
  } >pom.xml
  mvn -q -B --strict-checksums -Dmaven.repo.local="$TMPDIR/maven" -DoutputDirectory="$folder" \
    org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies >&2 || exit
  [ -s "$lock" ] || { echo "ERROR: $lock is empty or missing; name it in locks" >&2; exit 1; }
  other=$(sha256sum "$folder"/*.jar | sort - "$lock" | uniq -u | tr '\n' ' ')
  [ -z "$other" ] || { echo "ERROR: the jars differ from $lock: $other" >&2; exit 1; }
)
