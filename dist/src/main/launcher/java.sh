# shellcheck shell=bash
# Sourced by the launchers: finds a Java, sets locale and flags, and becomes the Java process. Runs on bash 3.2 (macOS).

fail() {
  printf 'miso: %s\n' "$1" >&2
  exit 1
}

# Names are UTF-8 everywhere. Without a locale (systemd, cron, containers), or with one that is not installed, a JVM loses every
# letter beyond ASCII in variables, arguments and file names. A locale of another encoding is left alone: it was chosen.
choose_locale() {
  local umlaut=$'\xc3\xa4' name
  [ ${#umlaut} -ne 1 ] || return 0
  case $(locale charmap 2>/dev/null || true) in
    '' | ANSI_X3.4-1968 | *ASCII*) ;;
    *) return 0 ;;
  esac
  for name in C.UTF-8 C.utf8 en_US.UTF-8 en_US.utf8 $(locale -a 2>/dev/null | grep -i 'utf-*8' | head -n 1 || true); do
    # shellcheck disable=SC2030,SC2031 # tried in a subshell, then set
    if (LC_ALL=$name && [ ${#umlaut} -eq 1 ]) 2>/dev/null; then
      # shellcheck disable=SC2031
      export LC_ALL=$name
      return 0
    fi
  done
}

# The feature release of a Java home ("17", "25"), 0 where there is none or, for building, no compiler.
release_of() {
  local version=
  if [ -x "$1/bin/java" ] && { [ "$purpose" = run ] || [ -x "$1/bin/javac" ]; }; then
    if [ -r "$1/release" ]; then
      version=$(sed -n 's/^JAVA_VERSION="\{0,1\}\([0-9]*\).*/\1/p' "$1/release" | head -n 1)
    fi
    if [ -z "$version" ]; then
      version=$("$1/bin/java" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' | head -n 1)
    fi
  fi
  echo "${version:-0}"
}

# The home of the java command on the path; macOS's /usr/bin/java is a stub that leads nowhere.
home_of_path() {
  local java link
  java=$(command -v java) || return 0
  while [ -L "$java" ]; do
    link=$(readlink "$java")
    case $link in
      /*) java=$link ;;
      *) java=$(dirname "$java")/$link ;;
    esac
  done
  dirname "$(dirname "$java")"
}

# Sets java_home and java_release: JAVA_HOME where it will do, else the newest that can be found. Fails where there is none.
# Releases up to 25 are preferred: the build is not known to work with later ones.
find_java() { # run | build
  local home release best=0 user=${HOME:-/nonexistent}
  purpose=$1 java_home= java_release=0
  wanted='Java 17 or newer'
  [ "$purpose" = run ] || wanted='JDK 17 or newer (to build, it has to have a compiler)'
  if [ -n "${JAVA_HOME:-}" ]; then
    release=$(release_of "$JAVA_HOME")
    if [ "$release" -ge 17 ]; then
      java_home=$JAVA_HOME java_release=$release
      return 0
    fi
    printf 'miso: JAVA_HOME (%s) is no %s, looking for another\n' "$JAVA_HOME" "$wanted" >&2
  fi
  for home in "$(home_of_path)" /usr/lib/jvm/* /usr/java/* /opt/*jdk* /opt/*jre* /opt/java/* /opt/jdk/* /opt/jvm/* \
    "$user"/.sdkman/candidates/java/* "$user"/.jdks/* "$user"/.asdf/installs/java/* \
    "$user"/.local/share/mise/installs/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "$user"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    [ -d "$home" ] || continue
    release=$(release_of "$home")
    [ "$release" -ge 17 ] || continue
    local rank=$release
    [ "$release" -le 25 ] && rank=$((release + 1000))
    if [ "$rank" -gt "$best" ]; then
      best=$rank java_home=$home java_release=$release
    fi
  done
  [ -n "$java_home" ]
}

# What the JVM needs, by its release and by what it is to run.
choose_flags() {
  flags=(-XX:+UseSerialGC -Dsun.net.httpserver.nodelay=true)
  # With the default of cores - 1 = 1 the common pool starts a thread for every asynchronous step.
  if [ "$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2)" -le 2 ]; then
    flags+=(-Djava.util.concurrent.ForkJoinPool.common.parallelism=2)
  fi
  # Netty and protobuf use both; JDKs from 24 on warn about it and earlier ones do not know the options.
  if [ "$java_release" -ge 24 ]; then
    flags+=(--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED)
  fi
  case ${1:-} in
    # Out of heap a node ends at once, with code 3: what it still says to peers could be anything, and a supervisor starts it again.
    # The optimizing compiler begins ten times as late as usual: during the start it takes a third of the processor, for code that runs once.
    # States last, so four fifths of the heap are for what lasts, and garbage that a collection leaves there would count as state.
    # A start loads so many classes that the heap would be collected twice for their sake.
    # glibc keeps what each of its arenas once held, and makes eight for a core.
    node)
      export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-1}
      flags+=(-XX:NewRatio=4 -XX:MarkSweepDeadRatio=1 -XX:+ExitOnOutOfMemoryError -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000
        -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000 -XX:MetaspaceSize=128m)
      if [ "$java_release" -ge 22 ] && getconf GNU_LIBC_VERSION >/dev/null 2>&1; then flags+=(-XX:TrimNativeHeapInterval=2000); fi
      ;;
    # Short runs: quick to start, and no file in the temporary directory even when killed.
    *) flags+=(-XX:-UsePerfData -XX:TieredStopAtLevel=1) ;;
  esac
  [ "${1:-}" != conformance ] || flags+=("-Dmiso.scenarios=$scenarios")
  [ -z "${installed:-}" ] || flags+=(-Dmiso.command=miso)
  [ -t 1 ] && flags+=(-Dmiso.terminal=true)
  [ -t 2 ] && flags+=(-Dmiso.terminal.error=true)
  return 0
}

# Sets joined, of what is in class_path, the Java to run, and the name of its archive of classes in the folder classes_in.
choose_java() {
  local entry
  joined=
  for entry in "${class_path[@]}"; do
    case $entry in
      *:*) fail "Java cannot run from a folder with a colon in its name: ${entry%/*}" ;;
    esac
    joined=$joined${joined:+:}$entry
  done
  find_java run || fail "no $wanted was found; install one (25 is best) or point JAVA_HOME at it"
  classes=$classes_in/classes-$java_release.jsa
}

# Keeps the classes of a node as this Java has them in memory. Nodes that run go on with the archive before.
warm_up() {
  local made said
  choose_java
  choose_flags node
  made=$classes.$$
  [ -w "$classes_in" ] || fail "the archive of classes cannot be written to $classes_in"
  # Options of the user could have it join a real cluster.
  if said=$(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$java_home/bin/java" "${flags[@]}" -Xmx256m "-XX:ArchiveClassesAtExit=$made" -cp "$joined" io.miso.app.daemon.WarmUp 2>&1 </dev/null) && [ -s "$made" ]; then
    chmod 644 "$made"
    mv -f "$made" "$classes"
  else
    rm -f "$made"
    fail "Java $java_release made no archive of classes, so nodes start more slowly: $(printf '%s\n' "$said" | sed -n '$p')"
  fi
}

# A JVM passes over an archive of other jars or of another Java. It does not start with ours beside one that the user names, be it in a file of options.
use_classes() {
  [ -r "$classes" ] || return 0
  case "${MISO_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
    *SharedArchive* | *ArchiveClasses* | *AOT* | *-Xshare* | *@* | *VMOptionsFile*) return 0 ;;
  esac
  flags+=("-XX:SharedArchiveFile=$classes" '-Xlog:cds*=off')
  [ "$java_release" -lt 25 ] || flags+=('-Xlog:aot*=off')
}

# become_java ARGUMENT...: the program, in place of this shell.
become_java() {
  if [ "$*" = warm-up ]; then
    warm_up
    exit
  fi
  choose_java
  choose_flags "${1:-}"
  [ "${1:-}" != node ] || use_classes
  # MISO_JAVA_OPTS is split at spaces on purpose.
  # shellcheck disable=SC2086
  exec "$java_home/bin/java" "${flags[@]}" ${MISO_JAVA_OPTS:-} -cp "$joined" io.miso.app.Main "$@"
}
