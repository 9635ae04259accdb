# shellcheck shell=bash
# Sourced by the launchers: finds Java, sets the locale and the JVM options, and executes the JVM. Must run on bash 3.2 (macOS).

# The JVM options that a node has in every package, including the container image.
# ExitOnOutOfMemoryError: exit with code 3 instead of sending unreliable data to peers. A supervisor restarts the node.
# MaxNewSize: a pause grows with the young generation, which would otherwise grow with the heap and stay resident.
# MarkSweepDeadRatio: garbage left in the old generation would count as state.
# MaxTenuringThreshold: an object that survives two young collections is state, and copying it again only lengthens pauses.
# The inlining, trap and loop limits: the optimizing compiler would otherwise take half of a small machine for minutes.
# A trap limit of 0 would also turn off intrinsics, such as the allocation of lambdas.
# TieredCompileTaskTimeout: a method that is not called for 50 ms would lose its place in the compiler's queue.
# Tier4InvocationThreshold: code that runs once per commit or batch would stay slow for minutes.
node_flags=(-XX:+ExitOnOutOfMemoryError -XX:MaxNewSize=32m -XX:MarkSweepDeadRatio=1 -XX:MaxTenuringThreshold=1
  -XX:MaxInlineLevel=12 -XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:PerMethodTrapLimit=1 -XX:LoopOptsCount=5
  -XX:TieredCompileTaskTimeout=10000 -XX:Tier4InvocationThreshold=2000)

# The options for a large heap, whose full collection would pause the node for seconds.
# InitialRAMPercentage: G1 fills its initial heap before it collects any old garbage.
# The occupancy, with a free ratio of 55: marking starts once the data has grown by half. With the defaults, a heap that just fits its data is marked all the time.
# GCTimeRatio, G1ExpandByPercentOfAvailable: G1 would enlarge the heap whenever it is busy.
# G1HeapRegionSize, MaxNewSize: make up for the memory that G1 needs beside the heap, and for its partly used regions.
g1_flags=(-XX:-UseSerialGC -XX:+UseG1GC -XX:InitialRAMPercentage=0.4 -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70
  -XX:GCTimeRatio=0 -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0 -XX:G1HeapRegionSize=1m -XX:MaxNewSize=24m)

# Prints the JVM options that the user has set in any variable.
user_options() {
  printf '%s' "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${MISO_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"
}

warn() {
  printf 'miso: %s\n' "$1" >&2
}

fail() {
  warn "$1"
  exit 1
}

# Selects a UTF-8 locale if none is set (systemd, cron, containers) or if the one that is set is not installed. The JVM would otherwise
# lose non-ASCII characters in variables, arguments and file names. Keeps a working locale with another encoding.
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

# Prints the feature release of a Java home ("17", "25"). Prints 0 if it has no Java, or no compiler although a build needs one.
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

# Prints the home of the java command on the PATH. On macOS, /usr/bin/java is a stub outside any Java home.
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

# Sets java_home and java_release to JAVA_HOME if it is suitable, otherwise to the newest Java found. Fails if there is none.
# Prefers releases up to 25, because the build is untested with later ones.
find_java() { # run | build
  local home release best=0 user=${HOME:-/nonexistent}
  purpose=$1 java_home= java_release=0
  wanted='Java 17 or newer'
  [ "$purpose" = run ] || wanted='a JDK 17 or newer (building needs a compiler)'
  if [ -n "${JAVA_HOME:-}" ]; then
    release=$(release_of "$JAVA_HOME")
    if [ "$release" -ge 17 ]; then
      java_home=$JAVA_HOME java_release=$release
      return 0
    fi
    warn "ignoring JAVA_HOME ($JAVA_HOME), because it does not contain $wanted; searching for another Java"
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

# Succeeds if the node gets a heap of at least 4 GB, and the user's options name no collector. Only the JVM knows the default size, which depends
# on the limits of a container or service. It gets none of the user's other options here, because those could start an agent or write a file.
has_large_heap() {
  local given
  given=$(user_options)
  local collector='Use[A-Za-z0-9]+GC|@|VMOptionsFile' size=' MaxHeapSize += ([0-9]+)' option answer
  local question=(-XX:+UseSerialGC -XX:-UsePerfData -XX:+PrintFlagsFinal)
  [[ ! $given =~ $collector ]] || return 1
  for option in $given; do
    case $option in
      -Xm[sx]* | -XX:MaxHeapSize=* | -XX:MaxRAM*) question+=("$option") ;;
    esac
  done
  # If an option is invalid, the node's own JVM reports that.
  answer=$(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$java_home/bin/java" "${question[@]}" -version 2>/dev/null </dev/null) || return 1
  [[ $answer =~ $size ]] && ((BASH_REMATCH[1] >= (4 << 30)))
}

# Sets flags to the JVM options for this Java release and the given command.
choose_flags() {
  flags=(-XX:+UseSerialGC -Dsun.net.httpserver.nodelay=true)
  # With the default of cores - 1 = 1 the common pool starts a thread for every asynchronous step.
  if [ "$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2)" -le 2 ]; then
    flags+=(-Djava.util.concurrent.ForkJoinPool.common.parallelism=2)
  fi
  # Netty and protobuf use Unsafe and native access. JDK 24 and later warn about that; earlier JDKs reject these options.
  if [ "$java_release" -ge 24 ]; then
    flags+=(--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED)
  fi
  case ${1:-} in
    # MetaspaceSize: class loading would otherwise trigger two full collections during startup.
    # MALLOC_ARENA_MAX: glibc creates eight arenas per core, and each keeps the memory that it once used.
    # UseTransparentHugePages: lookups among many CRDTs miss the TLB. The JVM warns if the kernel has them turned off.
    node)
      export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-1}
      flags+=("${node_flags[@]}" -XX:MetaspaceSize=128m)
      # Below a heap of 160 MB, the usual young generation would take more than a fifth.
      case "${MISO_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
        *-Xmx[0-9][0-9][mM]* | *-Xmx1[0-5][0-9][mM]*) flags+=(-XX:MaxNewSize=16m) ;;
      esac
      if has_large_heap; then
        flags+=("${g1_flags[@]}")
        # The JVM refuses a minimum above the user's maximum. The daemon's HeapGrowth suspends this value while the heap has room.
        [[ $(user_options) == *HeapFreeRatio* ]] || flags+=(-XX:MinHeapFreeRatio=55)
      fi
      # A write marks a random card of the old generation, and the next young collection scans all of that card.
      if [ "$java_release" -ge 18 ]; then flags+=(-XX:GCCardSizeInBytes=128); fi
      # Compact headers need a class archive of their own, which not every JDK has.
      if [ "$java_release" -ge 25 ] && [ -r "$java_home/lib/server/classes_coh.jsa" ]; then flags+=(-XX:+UseCompactObjectHeaders); fi
      if grep -qs '\[madvise\]' /sys/kernel/mm/transparent_hugepage/enabled; then flags+=(-XX:+UseTransparentHugePages); fi
      if [ "$java_release" -ge 22 ] && getconf GNU_LIBC_VERSION >/dev/null 2>&1; then flags+=(-XX:TrimNativeHeapInterval=2000); fi
      ;;
    # Short commands: start quickly, and leave no file in the temporary directory if killed.
    *) flags+=(-XX:-UsePerfData -XX:TieredStopAtLevel=1) ;;
  esac
  [ "${1:-}" != conformance ] || flags+=("-Dmiso.scenarios=$scenarios")
  [ -z "${installed:-}" ] || flags+=(-Dmiso.command=miso)
  [ -t 1 ] && flags+=(-Dmiso.terminal=true)
  [ -t 2 ] && flags+=(-Dmiso.terminal.error=true)
  return 0
}

# Finds Java, sets joined to the class path, and sets classes to the path of the class archive in the directory classes_in.
choose_java() {
  local entry
  joined=
  for entry in "${class_path[@]}"; do
    case $entry in
      *:*) fail "cannot run from ${entry%/*}, because Java does not allow a colon in a class path. Move MISO to a path without a colon." ;;
    esac
    joined=$joined${joined:+:}$entry
  done
  find_java run || fail "cannot find $wanted. Install it (25 is recommended), or set JAVA_HOME."
  classes=$classes_in/classes-$java_release.jsa
}

# Creates the class archive (dynamic CDS) for this Java. Running nodes keep using the previous archive.
# Unlike an AOT cache, the archive contains no machine code, so it also works in a disk image that boots on another CPU.
warm_up() {
  local made said
  choose_java
  choose_flags node
  made=$classes.$$
  [ -w "$classes_in" ] || fail "cannot create the class archive, because $classes_in is not writable. Run 'miso warm-up' as the owner of that directory."
  # Ignore the user's JVM options: they could make this node join a real cluster.
  if said=$(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$java_home/bin/java" "${flags[@]}" -Xmx256m "-XX:ArchiveClassesAtExit=$made" -cp "$joined" io.miso.app.daemon.WarmUp 2>&1 </dev/null) && [ -s "$made" ]; then
    chmod 644 "$made"
    mv -f "$made" "$classes"
  else
    rm -f "$made"
    fail "Java $java_release could not create the class archive, so nodes will start more slowly: $(printf '%s\n' "$said" | sed -n '/^[a-z][A-Za-z.]*Exception/{p;q;}; $p')"
  fi
}

# Adds the class archive unless the user's options may name another one, because the JVM refuses to start with two.
# The JVM itself ignores an archive that was made for other jars or another Java.
use_classes() {
  [ -r "$classes" ] || return 0
  case $(user_options) in
    *SharedArchive* | *ArchiveClasses* | *AOT* | *-Xshare* | *@* | *VMOptionsFile*) return 0 ;;
  esac
  flags+=("-XX:SharedArchiveFile=$classes" '-Xlog:cds*=off')
  [ "$java_release" -lt 25 ] || flags+=('-Xlog:aot*=off')
}

# become_java ARGUMENT...: replaces this shell with the JVM.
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
